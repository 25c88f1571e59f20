import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.StringDeserializer;

/// `BROKER set TOPIC NAME VALUE`, `BROKER grow TOPIC PARTITIONS` and `BROKER delete TOPIC` change a topic.
/// `BROKER replay FOLDER TOPIC...` reads topics up to a resolved time after now,
/// checks the promises of a sink, and writes each topic's rows to a file.
public final class Topics {
    private static final ObjectMapper JSON = new ObjectMapper();

    private static final class Partition {
        final Map<String, String> rows = new HashMap<>();
        final Map<String, TreeMap<Long, String>> versions = new HashMap<>();
        long resolved;
        long resolvedMillis;

        /// Returns what kind of record it was.
        String apply(ConsumerRecord<String, String> record) throws IOException {
            if (record.value() == null) {
                rows.remove(record.key());
                return "tombstones";
            }
            JsonNode value = JSON.readTree(record.value());
            if (value.has("resolved")) {
                resolved = Math.max(resolved, value.get("resolved").asLong());
                resolvedMillis = value.get("ts_ms").asLong();
                return "resolved";
            }
            long time = value.at("/source/time").asLong();
            String op = value.get("op").asText();
            require(time > resolved, "follows its resolved time", record);
            if (op.equals("t")) {
                rows.clear();
                versions.clear();
                return op;
            }
            String after = value.get("after").toString();
            rows.put(record.key(), after);
            TreeMap<Long, String> known = versions.computeIfAbsent(record.key(), _ -> new TreeMap<>());
            if (known.containsKey(time)) return "repeated";
            require(known.higherKey(time) == null, "follows a later change", record);
            String last = known.isEmpty() ? "null" : known.lastEntry().getValue();
            require(last.equals(value.get("before").toString()), "does not follow " + last, record);
            known.put(time, after);
            return op;
        }
    }

    public static void main(String[] arguments) throws Exception {
        Map<String, Object> settings = Map.of("bootstrap.servers", arguments[0], "isolation.level", System.getProperty("isolation", "read_committed"));
        if (arguments[1].equals("set")) {
            var change = new AlterConfigOp(new ConfigEntry(arguments[3], arguments[4]), AlterConfigOp.OpType.SET);
            try (Admin admin = Admin.create(settings)) {
                admin.incrementalAlterConfigs(Map.of(new ConfigResource(ConfigResource.Type.TOPIC, arguments[2]), List.of(change))).all().get();
            }
            return;
        }
        if (arguments[1].equals("grow")) {
            try (Admin admin = Admin.create(settings)) {
                admin.createPartitions(Map.of(arguments[2], NewPartitions.increaseTo(Integer.parseInt(arguments[3])))).all().get();
            }
            return;
        }
        if (arguments[1].equals("delete")) {
            try (Admin admin = Admin.create(settings)) {
                admin.deleteTopics(List.of(arguments[2])).all().get();
            }
            return;
        }
        long untilMillis = System.currentTimeMillis();
        try (var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
            for (String topic : List.of(arguments).subList(3, arguments.length))
                Files.write(Path.of(arguments[2], topic), replay(consumer, topic, untilMillis));
        }
    }

    private static List<String> replay(KafkaConsumer<String, String> consumer, String topic, long untilMillis) throws IOException {
        Map<TopicPartition, Partition> partitions = new HashMap<>();
        consumer.partitionsFor(topic).forEach(each -> partitions.put(new TopicPartition(topic, each.partition()), new Partition()));
        consumer.assign(partitions.keySet());
        consumer.seekToBeginning(partitions.keySet());
        Map<String, Integer> counts = new TreeMap<>();
        while (partitions.values().stream().anyMatch(each -> each.resolvedMillis < untilMillis)) {
            require(System.currentTimeMillis() < untilMillis + 180_000, "is not resolved in time: " + counts, topic);
            for (var record : consumer.poll(Duration.ofSeconds(1)))
                counts.merge(partitions.get(new TopicPartition(topic, record.partition())).apply(record), 1, Integer::sum);
        }
        System.out.println(topic + " " + counts);
        return partitions.values().stream().flatMap(each -> each.rows.values().stream()).toList();
    }

    private static void require(boolean holds, String otherwise, Object subject) {
        if (!holds) throw new IllegalStateException(subject + " " + otherwise);
    }
}
