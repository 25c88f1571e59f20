import static java.nio.file.Files.exists;

import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.StreamsConfig;
import org.apache.kafka.streams.errors.StreamsUncaughtExceptionHandler.StreamThreadExceptionResponse;

/// The parts of kafka-clients.sh in Java: `BOOTSTRAP clients | streams | read TOPIC`.
public final class Numbers {
    private static final Path ENOUGH = Path.of("enough");
    private static final int PARTITIONS = 3;

    /// A multiple of the partitions, so that the numbers of one key come from one partition.
    private static final int KEYS = 12;

    private static String bootstrap;

    public static void main(String[] arguments) throws Exception {
        bootstrap = arguments[0];
        Thread.setDefaultUncaughtExceptionHandler((_, cause) -> {
            cause.printStackTrace();
            Runtime.getRuntime().halt(1);
        });
        switch (arguments[1]) {
            case "clients" -> clients();
            case "streams" -> streams();
            default -> read(arguments[2]);
        }
    }

    private static void clients() throws Exception {
        create("java-plain", "java-transactions");
        for (int member = 0; member < 2; member++) Thread.ofPlatform().start(() -> read("java-plain", "java-transactions"));
        Thread plain = Thread.ofPlatform().start(() -> write("java-plain", "java-plain"));
        writeTransactions("java-transactions");
        plain.join();
        System.out.println("done");
    }

    /// Passes the numbers through a repartition topic and a store. One that does not follow the stored one becomes -1.
    private static void streams() throws Exception {
        create("streams-input", "streams-output");
        var builder = new StreamsBuilder();
        builder.<String, String>stream("streams-input")
                .groupBy((_, number) -> Integer.toString(Integer.parseInt(number) % KEYS))
                .reduce((before, number) -> Integer.parseInt(number) == Integer.parseInt(before) + KEYS ? number : "-1")
                .toStream()
                .to("streams-output");
        var streams = new KafkaStreams(builder.build(), new StreamsConfig(settings(Map.of(
                "application.id", "numbers", "processing.guarantee", "exactly_once_v2", "num.stream.threads", 2, "commit.interval.ms", 500,
                "statestore.cache.max.bytes", 0, "state.dir", "streams-state",
                "default.key.serde", Serdes.StringSerde.class, "default.value.serde", Serdes.StringSerde.class))));
        streams.setUncaughtExceptionHandler(cause -> {
            System.out.println("wrong Streams has failed: " + cause);
            return StreamThreadExceptionResponse.SHUTDOWN_CLIENT;
        });
        streams.start();
        Thread.ofPlatform().start(() -> read("streams-output"));
        write("streams-input", "streams-output");
        System.out.println("done");
    }

    private static void create(String... topics) throws Exception {
        try (Admin admin = Admin.create(settings(Map.of()))) {
            admin.createTopics(Stream.of(topics).map(name -> new NewTopic(name, PARTITIONS, (short) 3)).toList()).all().get();
        }
    }

    private static void write(String topic, String destination) {
        try (var producer = producer(Map.of("compression.type", "zstd"))) {
            for (int next = 0; !exists(ENOUGH); next++) {
                int number = next;
                producer.send(record(topic, number), (_, failure) -> System.out.println(
                        failure == null ? "acknowledged " + destination + " " + number : "wrong " + number + " has failed: " + failure));
                LockSupport.parkNanos(10_000_000);
            }
        }
    }

    /// Aborts every third.
    private static void writeTransactions(String topic) throws InterruptedException {
        try (var producer = producer(Map.of("transactional.id", topic, "compression.type", "lz4"))) {
            producer.initTransactions();
            for (int first = 0; !exists(ENOUGH); first += 10) {
                boolean commits = first % 3 > 0;
                producer.beginTransaction();
                for (int number = first; number < first + 10; number++) producer.send(record(topic, number));
                producer.flush();
                Thread.sleep(100);
                if (commits) producer.commitTransaction();
                else producer.abortTransaction();
                for (int number = first; number < first + 10; number++)
                    System.out.println((commits ? "acknowledged " : "aborted ") + topic + " " + number);
            }
        }
    }

    private static void read(String... topics) {
        var settings = settings(Map.of("group.id", topics[0], "isolation.level", "read_committed", "auto.offset.reset", "earliest"));
        try (var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
            consumer.subscribe(List.of(topics));
            while (true)
                for (var record : consumer.poll(Duration.ofSeconds(1)))
                    System.out.println("read %s %s %d/%s %d".formatted(record.topic(), record.value(), record.partition(), record.key(), record.offset()));
        }
    }

    private static ProducerRecord<String, String> record(String topic, int number) {
        return new ProducerRecord<>(topic, number % PARTITIONS, null, Integer.toString(number));
    }

    private static KafkaProducer<String, String> producer(Map<String, Object> more) {
        return new KafkaProducer<>(settings(more), new StringSerializer(), new StringSerializer());
    }

    private static Map<String, Object> settings(Map<String, Object> more) {
        Map<String, Object> settings = new HashMap<>(more);
        settings.put("bootstrap.servers", bootstrap);
        return settings;
    }
}
