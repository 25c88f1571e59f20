package io.capstan.kafka.store;

import io.capstan.client.Promise;
import io.capstan.core.catalog.TableEntry;
import io.capstan.kafka.log.LogQueries;
import io.capstan.kafka.log.LogRules;
import io.capstan.serving.store.Definition;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;

/// A table with a topic's name, but without a definition. An administrator has created it, or a
/// recovery has lost the definition. A new topic must not replace the records in it.
record LeftTable(StepRunner steps, TableEntry table) {
    /// What to create instead of the draft: the former topic, if that has had records.
    Promise<TopicDefinition> definitionFor(TopicDefinition draft) {
        TopicPolicy.checkExisting(table);
        var topic = new Topic(draft, table);
        return Promise.all(
                        IntStream.range(0, KafkaSettings.MAX_PARTITIONS).boxed().toList(),
                        each ->
                                steps.run(
                                        topic.place(each, Optional.empty()),
                                        new LogQueries.Identify()))
                .map(partitions ->
                        formerTopic(draft.name(), partitions)
                                .orElseGet(() -> TopicPolicy.checkFits(topic)));
    }

    /// Of the configs, partitions know only the retention. So a compacted topic keeps everything.
    private static Optional<TopicDefinition> formerTopic(
            String name, List<Optional<LogQueries.Identity>> partitions) {
        List<LogQueries.Identity> found = partitions.stream().flatMap(Optional::stream).toList();
        if (found.stream().noneMatch(LogQueries.Identity::hasHadRecords)) return Optional.empty();
        LogRules rules =
                found.stream()
                        .map(LogQueries.Identity::rules)
                        .max(Comparator.comparingLong(LogRules::revision))
                        .orElseThrow();
        var configs = new TreeMap<String, String>();
        configs.put(TopicConfig.RETENTION_MS.key(), Long.toString(rules.retentionMillis()));
        configs.put(TopicConfig.RETENTION_BYTES.key(), Long.toString(rules.retentionBytes()));
        // As it is older than any recovery, its missing partitions begin in the last one's epoch.
        return Optional.of(
                new TopicDefinition(
                        name,
                        rules.incarnation(),
                        Definition.State.CREATING,
                        rules.partitions(),
                        -1,
                        rules.revision() + 1,
                        0,
                        TopicPolicy.normalize(configs),
                        new TopicDefinition.Origin(0, false)));
    }
}
