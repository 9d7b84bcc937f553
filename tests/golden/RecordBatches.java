import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.function.Predicate;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.LeaderChangeMessage;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.*;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.utils.internals.BufferSupplier;

/** Prints record-batches.txt: batches that Kafka's classes write, each with the fields that those classes read from it. */
public class RecordBatches {
    static final long TIME = 1_700_000_000_000L, DAY = 86_400_000L, OFFSET = 5_000_000_000L, PRODUCER = 6_000_000_000L;
    static final short EPOCH = 300;

    public static void main(String[] args) {
        System.out.println("# name, first offset, last offset, first record's time, highest time, producer, epoch, kind, bytes");
        Compression gzip = Compression.gzip().build();
        SimpleRecord[] records = {
            new SimpleRecord(TIME, new byte[] {1}, new byte[] {1}),
            new SimpleRecord(TIME + 5, new byte[] {2}, null),
            new SimpleRecord(TIME + 9, new byte[] {3}, new byte[] {3}),
        };
        for (byte magic = 0; magic <= 2; magic++) {
            print("format-" + magic, MemoryRecords.withRecords(magic, OFFSET, Compression.NONE, records[0]));
        }
        for (Compression compression : new Compression[] {Compression.NONE, gzip}) {
            String name = compression.type().name;
            MemoryRecords data = MemoryRecords.withTransactionalRecords(OFFSET, compression, PRODUCER, EPOCH, 7, 1, records);
            print(name, data);
            print(name + "-compacted", clean(data, record -> record.offset() == OFFSET + 2));
            print(name + "-delete-horizon", clean(data, record -> record.offset() > OFFSET));
            print(name + "-empty", clean(data, record -> false));
            data.batches().forEach(batch -> batch.setMaxTimestamp(TimestampType.LOG_APPEND_TIME, TIME + DAY));
            print(name + "-append-time", data);
            print(name + "-append-time-delete-horizon", clean(data, record -> true));
            print(name + "-append-time-empty", clean(data, record -> false));
        }
        for (ControlRecordType type : new ControlRecordType[] {ControlRecordType.ABORT, ControlRecordType.COMMIT}) {
            String name = type.name().toLowerCase();
            MemoryRecords marker = MemoryRecords.withEndTransactionMarker(OFFSET, TIME, 1, PRODUCER, EPOCH, new EndTransactionMarker(type, 2));
            print(name, marker);
            print(name + "-delete-horizon", clean(marker, record -> true));
            print(name + "-empty", clean(marker, record -> false));
        }
        print("leader-change", MemoryRecords.withLeaderChangeMessage(OFFSET, TIME, 1, ByteBuffer.allocate(256), new LeaderChangeMessage()));
    }

    /** Filters a batch as the log cleaner does when it is 28 days old. */
    static MemoryRecords clean(MemoryRecords records, Predicate<Record> keeps) {
        MemoryRecords.RecordFilter filter = new MemoryRecords.RecordFilter(TIME + 28 * DAY, DAY) {
            protected BatchRetentionResult checkBatchRetention(RecordBatch batch) {
                return new BatchRetentionResult(BatchRetention.RETAIN_EMPTY, batch.isControlBatch());
            }

            protected boolean shouldRetainRecord(RecordBatch batch, Record record) {
                return keeps.test(record);
            }
        };
        return MemoryRecords.readableRecords(records.filterTo(filter, ByteBuffer.allocate(1024), BufferSupplier.NO_CACHING, 1024).outputBuffer().flip());
    }

    static void print(String name, MemoryRecords records) {
        RecordBatch batch = records.batches().iterator().next();
        Record first = batch.iterator().hasNext() ? batch.iterator().next() : null;
        String kind = batch.isTransactional() ? "TRANSACTIONAL" : "PLAIN";
        if (batch.isControlBatch()) {
            kind = first == null ? "EMPTY_MARKER" : ControlRecordType.parse(first.key()).name();
        }
        byte[] bytes = new byte[records.sizeInBytes()];
        records.buffer().get(bytes);
        System.out.printf("%s %d %d %d %d %d %d %s %s%n", name, batch.baseOffset(), batch.lastOffset(), first == null ? -1 : first.timestamp(),
            batch.maxTimestamp(), batch.producerId(), batch.producerEpoch(), kind, HexFormat.of().formatHex(bytes));
    }
}
