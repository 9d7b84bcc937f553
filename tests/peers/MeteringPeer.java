import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.*;
import org.apache.kafka.common.serialization.Serde;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.utils.Bytes;
import org.apache.kafka.streams.KeyValue;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.Topology;
import org.apache.kafka.streams.kstream.*;
import org.apache.kafka.streams.processor.PunctuationType;
import org.apache.kafka.streams.processor.api.*;
import org.apache.kafka.streams.state.KeyValueIterator;
import org.apache.kafka.streams.state.KeyValueStore;
import org.apache.kafka.streams.state.Stores;

/**
 * The metering benchmark on Kafka Streams: {@code run metering APP IN OUT}.
 *
 * <p>The pipeline parses CloudEvents, repartitions by id, deduplicates, repartitions by customer, and updates three meters and the
 * priced total of the customer's day. It leaves out the rest of what streams-metering does: ordering, plans as data,
 * closing, corrections, credits and offset ranges.
 */
public class MeteringPeer {
  static final ObjectMapper JSON = new ObjectMapper();
  static final long DAY_MS = 86_400_000;
  static final long HORIZON_MS = 1_000 * Long.parseLong(System.getenv().getOrDefault("HORIZON_S", "3024000"));
  static final List<BigDecimal> PRICES = List.of(new BigDecimal("0.000003"), new BigDecimal("0.000015"), new BigDecimal("0.001"));

  public static void main(String[] args) throws Exception {
    System.setProperty("org.slf4j.simpleLogger.defaultLogLevel", "error");
    StreamsPeer.start(topology(args[3], args[4]), args[2], 1, "");
  }

  record Usage(String customer, long time, long input, long output, long content) {}

  record Day(long input, long output, long requests, BigDecimal total) {
    Day add(Usage usage) {
      long[] quantities = {input + usage.input, output + usage.output, requests + 1};
      BigDecimal total = BigDecimal.ZERO;
      for (int i = 0; i < quantities.length; i++) {
        total = total.add(PRICES.get(i).multiply(BigDecimal.valueOf(quantities[i])).setScale(2, RoundingMode.HALF_UP));
      }
      return new Day(quantities[0], quantities[1], quantities[2], total);
    }
  }

  static final Serde<Usage> USAGE = Serdes.serdeFrom((topic, usage) -> {
    byte[] customer = usage.customer.getBytes(StandardCharsets.UTF_8);
    ByteBuffer out = ByteBuffer.allocate(32 + customer.length);
    return out.putLong(usage.time).putLong(usage.input).putLong(usage.output).putLong(usage.content).put(customer).array();
  }, (topic, bytes) -> {
    ByteBuffer in = ByteBuffer.wrap(bytes);
    String customer = new String(bytes, 32, bytes.length - 32, StandardCharsets.UTF_8);
    return new Usage(customer, in.getLong(), in.getLong(), in.getLong(), in.getLong());
  });

  static final Serde<Day> DAY = Serdes.serdeFrom((topic, day) -> {
    long cents = day.total.movePointRight(2).longValueExact();
    return ByteBuffer.allocate(32).putLong(day.input).putLong(day.output).putLong(day.requests).putLong(cents).array();
  }, (topic, bytes) -> {
    ByteBuffer in = ByteBuffer.wrap(bytes);
    return new Day(in.getLong(), in.getLong(), in.getLong(), BigDecimal.valueOf(in.getLong(), 2));
  });

  static Topology topology(String in, String out) {
    StreamsBuilder builder = new StreamsBuilder();
    builder.addStateStore(Stores.keyValueStoreBuilder(Stores.persistentKeyValueStore("ids"), Serdes.Bytes(), Serdes.ByteArray()));
    builder.stream(in, Consumed.with(Serdes.ByteArray(), Serdes.ByteArray()))
        .map((key, json) -> read(parse(json)))
        .repartition(Repartitioned.with(Serdes.Bytes(), USAGE).withName("by-id"))
        .processValues(Dedupe::new, "ids")
        .groupBy((id, usage) -> usage.customer + "/" + usage.time / DAY_MS, Grouped.with("by-customer", Serdes.String(), USAGE))
        .aggregate(() -> new Day(0, 0, 0, BigDecimal.ZERO), (key, usage, day) -> day.add(usage), Materialized.with(Serdes.String(), DAY))
        .toStream()
        .mapValues((key, day) -> {
          String[] parts = key.split("/");
          String start = Instant.ofEpochMilli(Long.parseLong(parts[1]) * DAY_MS).toString();
          return JSON.createObjectNode().put("customer", parts[0]).put("start", start).put("total", day.total.toPlainString()).toString();
        })
        .to(out, Produced.with(Serdes.String(), Serdes.String()));
    return builder.build();
  }

  static KeyValue<Bytes, Usage> read(JsonNode event) {
    String customer = event.get("subject").asText();
    JsonNode data = event.get("data");
    long input = data.get("input_tokens").asLong(), output = data.get("output_tokens").asLong();
    long time = OffsetDateTime.parse(event.get("time").asText()).toInstant().toEpochMilli();
    long content = ByteBuffer.wrap(hash(event.get("type").asText() + "/" + customer + "/" + input + "/" + output, 8)).getLong();
    Bytes id = Bytes.wrap(hash(event.get("source").asText() + "/" + event.get("id").asText(), 12));
    return KeyValue.pair(id, new Usage(customer, time, input, output, content));
  }

  static class Dedupe extends ContextualFixedKeyProcessor<Bytes, Usage, Usage> {
    KeyValueStore<Bytes, byte[]> ids;

    @Override
    public void init(FixedKeyProcessorContext<Bytes, Usage> context) {
      super.init(context);
      ids = context.getStateStore("ids");
      context.schedule(Duration.ofMillis(HORIZON_MS / 4), PunctuationType.STREAM_TIME, this::expire);
    }

    /** Scans a few times per horizon, so that a new id needs neither an index entry nor the range read of a window store. */
    void expire(long now) {
      try (KeyValueIterator<Bytes, byte[]> rows = ids.all()) {
        rows.forEachRemaining(row -> {
          if (ByteBuffer.wrap(row.value).getLong() < now - HORIZON_MS) ids.put(row.key, null);
        });
      }
    }

    @Override
    public void process(FixedKeyRecord<Bytes, Usage> record) {
      byte[] row = ByteBuffer.allocate(16).putLong(record.value().time).putLong(record.value().content).array();
      if (ids.putIfAbsent(record.key(), row) == null) context().forward(record);
    }
  }

  static JsonNode parse(byte[] json) {
    try {
      return JSON.readTree(json);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  static byte[] hash(String text, int length) {
    try {
      return Arrays.copyOf(MessageDigest.getInstance("SHA-256").digest(text.getBytes(StandardCharsets.UTF_8)), length);
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException(e);
    }
  }
}
