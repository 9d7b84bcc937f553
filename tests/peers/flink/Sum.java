import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.FileInputStream;
import org.apache.flink.api.common.state.ValueState;
import org.apache.flink.api.common.state.ValueStateDescriptor;
import org.apache.flink.api.common.typeinfo.TypeInformation;
import org.apache.flink.api.common.typeinfo.Types;
import org.apache.flink.api.java.tuple.Tuple2;
import org.apache.flink.streaming.api.datastream.DataStream;
import org.apache.flink.streaming.api.operators.AbstractStreamOperator;
import org.apache.flink.streaming.api.operators.OneInputStreamOperator;
import org.apache.flink.streaming.runtime.streamrecord.StreamRecord;

/**
 * The mode {@code sum} of StreamsPeer.java. With SUMS_FILE, which needs a parallelism of 1, it first puts the sums of that file into its
 * state. It prints LOADED when a checkpoint has them.
 */
class Sum extends AbstractStreamOperator<Tuple2<String, Long>> implements OneInputStreamOperator<Tuple2<String, Long>, Tuple2<String, Long>> {
  static final TypeInformation<Tuple2<String, Long>> AMOUNT = Types.TUPLE(Types.STRING, Types.LONG);

  private transient ValueState<Long> sum;
  private transient boolean awaitsCheckpoint;

  static DataStream<Tuple2<String, Long>> build(DataStream<byte[]> input) {
    return input.map(Sum::read, AMOUNT).keyBy(usage -> usage.f0, Types.STRING).transform("sum", AMOUNT, new Sum());
  }

  static Tuple2<String, Long> read(byte[] bytes) {
    String json = new String(bytes, UTF_8);
    int customer = json.indexOf("\"customer\":\"") + 12, amount = json.indexOf("\"amount\":") + 9;
    return Tuple2.of(json.substring(customer, json.indexOf('"', customer)), Long.parseLong(json, amount, json.indexOf(',', amount), 10));
  }

  @Override
  public void open() throws Exception {
    super.open();
    sum = getRuntimeContext().getState(new ValueStateDescriptor<>("sums", Types.LONG));
    String file = System.getenv("SUMS_FILE");
    if (file == null) return;
    try (DataInputStream in = new DataInputStream(new BufferedInputStream(new FileInputStream(file)))) {
      for (long rows = in.readLong(); rows > 0; rows--) {
        setCurrentKey(in.readUTF());
        sum.update(in.readLong());
      }
    }
    awaitsCheckpoint = true;
  }

  @Override
  public void notifyCheckpointComplete(long id) throws Exception {
    super.notifyCheckpointComplete(id);
    if (awaitsCheckpoint) System.out.println("LOADED");
    awaitsCheckpoint = false;
  }

  @Override
  public void processElement(StreamRecord<Tuple2<String, Long>> record) throws Exception {
    Long before = sum.value();
    long after = (before == null ? 0 : before) + record.getValue().f1;
    sum.update(after);
    output.collect(record.replace(Tuple2.of(record.getValue().f0, after)));
  }
}
