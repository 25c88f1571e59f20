import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/// Makes Java's clients with common settings. Further settings are pairs of name and value.
record Clients(Map<String, Object> settings) {
    Clients(String bootstrap) {
        this(Map.of("bootstrap.servers", bootstrap));
    }

    Clients with(Object... pairs) {
        Map<String, Object> all = new HashMap<>(settings);
        for (int i = 0; i < pairs.length; i += 2) all.put((String) pairs[i], pairs[i + 1]);
        return new Clients(all);
    }

    Admin admin() {
        return Admin.create(settings);
    }

    KafkaProducer<byte[], byte[]> producer(Object... pairs) {
        return new KafkaProducer<>(with(pairs).settings, new ByteArraySerializer(), new ByteArraySerializer());
    }

    void create(String topic, int partitions) throws Exception {
        try (Admin admin = admin()) {
            admin.createTopics(List.of(new NewTopic(topic, partitions, (short) -1))).all().get();
        }
    }

    /// Reads so many committed records as a member of the group, and commits its offsets.
    void read(String topic, String group, long count, Consumer<ConsumerRecord<byte[], byte[]>> visitor) {
        Map<String, Object> all = with("group.id", group, "auto.offset.reset", "earliest", "isolation.level", "read_committed").settings;
        try (var consumer = new KafkaConsumer<>(all, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
            consumer.subscribe(List.of(topic));
            for (long left = count; left > 0; ) {
                var records = consumer.poll(Duration.ofSeconds(90));
                left -= records.count();
                check(left >= 0 && !(records.isEmpty() && records.nextOffsets().isEmpty()), left + " records are left of " + count);
                records.forEach(visitor);
            }
            consumer.commitSync();
        }
    }

    static void check(boolean holds, String otherwise) {
        if (!holds) throw new AssertionError(otherwise);
    }

    static void say(long startNanos, String what) {
        System.out.printf("%8.1f s  %s%n", (System.nanoTime() - startNanos) / 1e9, what);
    }
}
