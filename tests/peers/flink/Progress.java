import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.flink.api.common.functions.OpenContext;
import org.apache.flink.api.common.functions.RichMapFunction;
import org.apache.flink.api.common.state.CheckpointListener;
import org.apache.flink.api.common.typeinfo.PrimitiveArrayTypeInfo;
import org.apache.flink.api.common.typeinfo.TypeInformation;
import org.apache.flink.connector.kafka.source.reader.deserializer.KafkaRecordDeserializationSchema;
import org.apache.flink.runtime.state.FunctionInitializationContext;
import org.apache.flink.runtime.state.FunctionSnapshotContext;
import org.apache.flink.streaming.api.checkpoint.CheckpointedFunction;
import org.apache.flink.util.Collector;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;

/**
 * Commits the input offsets as soon as a checkpoint completes, so that the harness sees the job's progress. The Kafka source commits them
 * only between polls, and a poll of an idle topic takes 10 s. This function must be chained to a source with a parallelism of 1.
 */
class Progress extends RichMapFunction<byte[], byte[]> implements CheckpointedFunction, CheckpointListener {
  /** The next offset of each partition. */
  static final Map<Integer, Long> POSITIONS = new ConcurrentHashMap<>();

  /** Passes the values on, and records the positions. */
  static class Values implements KafkaRecordDeserializationSchema<byte[]> {
    @Override
    public void deserialize(ConsumerRecord<byte[], byte[]> record, Collector<byte[]> out) {
      POSITIONS.put(record.partition(), record.offset() + 1);
      out.collect(record.value());
    }

    @Override
    public TypeInformation<byte[]> getProducedType() {
      return PrimitiveArrayTypeInfo.BYTE_PRIMITIVE_ARRAY_TYPE_INFO;
    }
  }

  private final String bootstrap, group, topic;
  private final TreeMap<Long, Map<TopicPartition, OffsetAndMetadata>> pending = new TreeMap<>();
  private transient Admin admin;

  Progress(String bootstrap, String group, String topic) {
    this.bootstrap = bootstrap;
    this.group = group;
    this.topic = topic;
  }

  @Override
  public void open(OpenContext context) {
    admin = Admin.create(Map.of("bootstrap.servers", bootstrap));
  }

  @Override
  public byte[] map(byte[] value) {
    return value;
  }

  @Override
  public void initializeState(FunctionInitializationContext context) {}

  @Override
  public void snapshotState(FunctionSnapshotContext context) {
    Map<TopicPartition, OffsetAndMetadata> offsets = new HashMap<>();
    POSITIONS.forEach((partition, next) -> offsets.put(new TopicPartition(topic, partition), new OffsetAndMetadata(next)));
    pending.put(context.getCheckpointId(), offsets);
  }

  @Override
  public void notifyCheckpointComplete(long id) {
    Map<TopicPartition, OffsetAndMetadata> offsets = pending.get(id);
    pending.headMap(id, true).clear();
    if (offsets != null && !offsets.isEmpty()) admin.alterConsumerGroupOffsets(group, offsets);
  }
}
