import static java.nio.charset.StandardCharsets.UTF_8;
import static org.apache.flink.api.common.typeinfo.PrimitiveArrayTypeInfo.LONG_PRIMITIVE_ARRAY_TYPE_INFO;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.flink.api.common.eventtime.WatermarkStrategy;
import org.apache.flink.api.common.typeinfo.TypeInformation;
import org.apache.flink.api.common.typeinfo.Types;
import org.apache.flink.api.java.tuple.Tuple2;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.connector.base.DeliveryGuarantee;
import org.apache.flink.connector.kafka.sink.KafkaRecordSerializationSchema;
import org.apache.flink.connector.kafka.sink.KafkaSink;
import org.apache.flink.connector.kafka.source.KafkaSource;
import org.apache.flink.connector.kafka.source.enumerator.initializer.OffsetsInitializer;
import org.apache.flink.core.execution.JobClient;
import org.apache.flink.streaming.api.datastream.DataStream;
import org.apache.flink.streaming.api.environment.StreamExecutionEnvironment;
import org.apache.kafka.clients.producer.ProducerRecord;

/**
 * Runs a benchmark job on embedded Flink: {@code run JOB APP IN OUT THREADS}. State is in RocksDB below STATE_DIR, with an incremental
 * checkpoint every second. The Kafka sink is exactly-once. A restart resumes from the newest checkpoint.
 */
public class FlinkPeer {
  static final TypeInformation<Tuple2<String, String>> RESULT = Types.TUPLE(Types.STRING, Types.STRING);
  static final TypeInformation<long[]> LONGS = LONG_PRIMITIVE_ARRAY_TYPE_INFO;

  public static void main(String[] args) throws Exception {
    System.setProperty("org.slf4j.simpleLogger.defaultLogLevel", "warn");
    String job = args[1], app = args[2], in = args[3], out = args[4], bootstrap = System.getenv("KAFKA_BOOTSTRAP");
    StreamExecutionEnvironment env = StreamExecutionEnvironment.createLocalEnvironment(Integer.parseInt(args[5]), configuration());

    KafkaSource<byte[]> source = KafkaSource.<byte[]>builder()
        .setBootstrapServers(bootstrap).setTopics(in).setGroupId(app)
        .setStartingOffsets(OffsetsInitializer.earliest())
        .setProperty("isolation.level", "read_committed")
        .setProperty("max.poll.records", "5000")
        .setProperty("commit.offsets.on.checkpoint", "false")
        .setDeserializer(new Progress.Values())
        .build();
    DataStream<byte[]> input = env.fromSource(source, WatermarkStrategy.forBoundedOutOfOrderness(Duration.ofSeconds(4)), "input")
        .map(new Progress(bootstrap, app, in));
    if (job.equals("sum")) {
      write(Sum.build(input), bootstrap, app,
          (sum, context, time) -> new ProducerRecord<>(out, sum.f0.getBytes(UTF_8), ByteBuffer.allocate(8).putLong(sum.f1).array()));
    } else {
      write(job.equals("metering") ? Billing.build(input) : Nexmark.build(job, input), bootstrap, app,
          (result, context, time) -> new ProducerRecord<>(out, result.f0.getBytes(UTF_8), result.f1.getBytes(UTF_8)));
    }

    JobClient client = env.executeAsync(app);
    System.out.println("STATE RUNNING");
    try {
      client.getJobExecutionResult().get();
    } catch (Exception e) {
      e.printStackTrace();
    }
    System.exit(1);
  }

  static <T> void write(DataStream<T> results, String bootstrap, String app, KafkaRecordSerializationSchema<T> records) {
    results.sinkTo(KafkaSink.<T>builder()
        .setBootstrapServers(bootstrap).setRecordSerializer(records)
        .setDeliveryGuarantee(DeliveryGuarantee.EXACTLY_ONCE).setTransactionalIdPrefix(app)
        .setProperty("transaction.timeout.ms", "900000")
        .setProperty("batch.size", "262144")
        .setProperty("linger.ms", "100")
        .build());
  }

  static Configuration configuration() throws IOException {
    Path state = Path.of(System.getenv("STATE_DIR")).toAbsolutePath(), checkpoints = Files.createDirectories(state.resolve("checkpoints"));
    Configuration config = new Configuration();
    config.setString("state.backend.type", "rocksdb");
    config.setString("state.backend.rocksdb.use-bloom-filter", "true");
    config.setString("io.tmp.dirs", Files.createDirectories(state.resolve("local")).toString());
    config.setString("taskmanager.memory.managed.size", "512m");
    config.setString("pipeline.object-reuse", "true");
    // Kryo would be slow, so fail instead of falling back to it.
    config.setString("pipeline.generic-types", "false");
    config.setString("restart-strategy.type", "none");
    config.setString("rest.bind-address", "127.0.0.1");
    config.setString("execution.checkpointing.interval", "1s");
    config.setString("execution.checkpointing.incremental", "true");
    config.setString("execution.checkpointing.dir", checkpoints.toUri().toString());
    config.setString("execution.checkpointing.externalized-checkpoint-retention", "RETAIN_ON_CANCELLATION");
    newestCheckpoint(checkpoints).ifPresent(path -> config.setString("execution.state-recovery.path", path.toUri().toString()));
    return config;
  }

  static Optional<Path> newestCheckpoint(Path checkpoints) throws IOException {
    try (Stream<Path> files = Files.walk(checkpoints)) {
      return files.filter(file -> file.endsWith("_metadata")).max(Comparator.comparingLong(file -> file.toFile().lastModified()));
    }
  }
}
