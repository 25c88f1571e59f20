import java.util.BitSet;
import org.apache.kafka.clients.producer.ProducerRecord;

/// Writes to a thousand partitions in an aborted and a committed transaction, and reads them in a group. Argument: the brokers.
void main(String[] arguments) throws Exception {
    var clients = new Clients(arguments[0]);
    long start = System.nanoTime();
    clients.create("wide", 1_000);
    Clients.say(start, "created");
    try (var producer = clients.producer("transactional.id", "wide")) {
        producer.initTransactions();
        for (byte commits = 0; commits < 2; commits++) {
            producer.beginTransaction();
            for (int i = 0; i < 10_000; i++) producer.send(new ProducerRecord<>("wide", i % 1_000, null, new byte[] {commits}));
            producer.flush();
            if (commits == 1) producer.commitTransaction();
            else producer.abortTransaction();
            Clients.say(start, "ended a transaction");
        }
    }
    var partitions = new BitSet();
    clients.read("wide", "readers", 10_000, record -> {
        Clients.check(record.value()[0] == 1, "an aborted record was shown");
        partitions.set(record.partition());
    });
    try (var admin = clients.admin()) {
        int offsets = admin.listConsumerGroupOffsets("readers").partitionsToOffsetAndMetadata().get().size();
        Clients.check(partitions.cardinality() == 1_000 && offsets == 1_000, partitions.cardinality() + " partitions were read, and " + offsets + " committed");
    }
    Clients.say(start, "read");
}
