import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/// `BROKER FILE`: a producer and a group's consumer use the topic `events` until the file exists, while the topic is restored.
/// The file `FILE-earlier` appears when the restore has ended.
/// No offset may be given out twice, and the consumer must get every record that was acknowledged after the restore.
public final class Restored {
    private record Place(int partition, long offset) {}

    public static void main(String[] arguments) throws Exception {
        Map<String, Object> broker = Map.of("bootstrap.servers", arguments[0]);
        Map<String, Object> member = Map.of("bootstrap.servers", arguments[0], "group.id", "readers", "auto.offset.reset", "earliest", "auto.commit.interval.ms", 500);
        try (Admin admin = Admin.create(broker)) {
            admin.createTopics(List.of(new NewTopic("events", 5, (short) 3))).all().get();
        }
        Map<Place, String> acknowledged = new ConcurrentHashMap<>();
        Map<Place, String> consumed = new ConcurrentHashMap<>();
        Set<Place> later = ConcurrentHashMap.newKeySet();
        var repeated = new AtomicInteger();
        var failed = new AtomicInteger();
        try (var producer = new KafkaProducer<>(broker, new StringSerializer(), new StringSerializer());
                var consumer = new KafkaConsumer<>(member, new StringDeserializer(), new StringDeserializer())) {
            consumer.subscribe(List.of("events"));
            Runnable poll = () -> consumer.poll(Duration.ofMillis(20)).forEach(each -> consumed.put(new Place(each.partition(), each.offset()), each.value()));
            for (int number = 0; !Files.exists(Path.of(arguments[1])); number++) {
                String value = "v" + number;
                boolean isLater = Files.exists(Path.of(arguments[1] + "-earlier"));
                producer.send(new ProducerRecord<>("events", value, value), (sent, failure) -> {
                    if (failure != null) failed.incrementAndGet();
                    else if (acknowledged.put(new Place(sent.partition(), sent.offset()), value) != null) repeated.incrementAndGet();
                    else if (isLater) later.add(new Place(sent.partition(), sent.offset()));
                });
                poll.run();
            }
            producer.flush();
            for (long end = System.nanoTime() + 90_000_000_000L; !consumed.keySet().containsAll(later) && System.nanoTime() < end; ) poll.run();
            long missing = later.stream().filter(place -> !acknowledged.get(place).equals(consumed.get(place))).count();
            System.out.printf("%d acknowledged, %d of them after the restore; %s failed, %s offsets twice, %d not consumed%n",
                    acknowledged.size(), later.size(), failed, repeated, missing);
            if (later.isEmpty() || repeated.get() > 0 || missing > 0) System.exit(1);
        }
    }
}
