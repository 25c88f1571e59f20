import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;

/// Arguments: the brokers, and `write MEGABYTES` to write a backlog and read it, or `expire` to let it expire.
static final int PARTITIONS = 4;
static final int RECORD_BYTES = 10_000;
long start = System.nanoTime();

void main(String[] arguments) throws Exception {
    var clients = new Clients(arguments[0]);
    if (arguments[1].equals("expire")) expire(clients);
    else writeAndRead(clients, Long.parseLong(arguments[2]) * 1_000_000 / RECORD_BYTES);
}

void writeAndRead(Clients clients, long records) throws Exception {
    clients.create("backlog", PARTITIONS);
    var failure = new AtomicReference<Exception>();
    var random = new Random(1);
    try (var producer = clients.producer("batch.size", 256 << 10, "delivery.timeout.ms", 600_000, "max.block.ms", 600_000)) {
        for (long i = 0; i < records; i++) {
            byte[] value = new byte[RECORD_BYTES];
            random.nextBytes(value);
            ByteBuffer.wrap(value).putLong(i / PARTITIONS);
            producer.send(new ProducerRecord<>("backlog", (int) (i % PARTITIONS), null, value), (_, why) -> failure.compareAndSet(null, why));
        }
    }
    if (failure.get() != null) throw failure.get();
    Clients.say(start, "wrote " + records + " records");
    clients.read("backlog", "readers", records, record -> Clients.check(ByteBuffer.wrap(record.value()).getLong() == record.offset(), "offset " + record.offset() + " has another record"));
    Clients.say(start, "read them");
}

void expire(Clients clients) throws Exception {
    try (var admin = clients.admin()) {
        var shorter = new AlterConfigOp(new ConfigEntry("retention.ms", "1000"), AlterConfigOp.OpType.SET);
        admin.incrementalAlterConfigs(Map.of(new ConfigResource(ConfigResource.Type.TOPIC, "backlog"), List.of(shorter))).all().get();
        for (int i = 0; i < PARTITIONS; i++) {
            var partition = new TopicPartition("backlog", i);
            long end = admin.listOffsets(Map.of(partition, OffsetSpec.latest())).partitionResult(partition).get().offset();
            while (admin.listOffsets(Map.of(partition, OffsetSpec.earliest())).partitionResult(partition).get().offset() < end) Thread.sleep(500);
        }
    }
    Clients.say(start, "all have expired");
    // The old versions go after the table's version_age.
    Thread.sleep(30_000);
}
