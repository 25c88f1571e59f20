package io.capstan.kafka.store;

import io.capstan.client.Promise;
import io.capstan.core.consistency.Consistency;
import io.capstan.kafka.group.GroupSteps;
import io.capstan.kafka.group.Offset;
import io.capstan.kafka.group.OffsetSteps;
import io.capstan.kafka.log.LogQueries;
import io.capstan.kafka.program.Code;
import io.capstan.kafka.program.Slot;
import io.capstan.serving.GatewayNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/// Measures how far each group is behind in each topic, for the metrics. The first live node with
/// this gateway does so, at any replica.
public final class ConsumerLags {
    private static final Duration PERIOD = Duration.ofSeconds(10);

    /// One round examines no more groups, and no further group after so many offsets.
    private static final int MAX_GROUPS = 2_000;

    private static final int MAX_OFFSETS = 20_000;

    /// Only the greatest lags are kept.
    private static final int MAX_LAGS = 1_000;

    public record Lag(String group, String topic, long records) {}

    private final KafkaNode shared;
    private final GatewayNode node;
    private volatile List<Lag> latest = List.of();
    private int examinedOffsets;
    private boolean isStopped;

    public ConsumerLags(KafkaNode shared) {
        this.shared = shared;
        node = shared.node();
    }

    /// From any thread. A lag that the last round could not measure is missing.
    public List<Lag> latest() {
        return latest;
    }

    public void start() {
        if (isStopped) return;
        node.loop()
                .pause(PERIOD)
                .then(_ ->
                        Failures.orElse(
                                this::measure, Code.COORDINATOR_NOT_AVAILABLE, _ -> List.of()))
                .always(this::start)
                .whenDone(lags -> latest = lags, node.loop()::reportDefect);
    }

    public void stop() {
        isStopped = true;
    }

    private Promise<List<Lag>> measure() {
        if (isStopped || shared.coordinators().known().isEmpty() || !node.isFirstGateway())
            return Promise.of(List.of());
        List<String> groups = new ArrayList<>();
        List<Lag> lags = new ArrayList<>();
        examinedOffsets = 0;
        return shared.coordinators()
                .list(
                        Consistency.EVENTUAL,
                        GroupSteps.ListGroups::new,
                        GroupSteps.Listed::group,
                        page -> {
                            page.stream()
                                    .limit(MAX_GROUPS - groups.size())
                                    .forEach(each -> groups.add(each.group()));
                            return Promise.done();
                        })
                .then(_ ->
                        Promise.forEach(
                                groups,
                                group ->
                                        examinedOffsets < MAX_OFFSETS
                                                ? measure(group).map(lags::addAll)
                                                : Promise.done()))
                .map(_ ->
                        lags.stream()
                                .sorted(Comparator.comparingLong(Lag::records).reversed())
                                .limit(MAX_LAGS)
                                .toList());
    }

    private Promise<List<Lag>> measure(String group) {
        return shared.coordinators()
                .runAt(
                        Slot.coordinatorOf(group),
                        Consistency.EVENTUAL,
                        new OffsetSteps.ReadOffsets(group, Optional.empty()))
                .then(offsets -> {
                    examinedOffsets += offsets.committed().size();
                    var byTopic =
                            offsets.committed().stream()
                                    .collect(
                                            Collectors.groupingBy(
                                                    Offset::topic,
                                                    TreeMap::new,
                                                    Collectors.toList()));
                    return Promise.all(
                            byTopic.entrySet(),
                            topic ->
                                    Failures.orElse(
                                            () -> measure(group, topic.getKey(), topic.getValue()),
                                            Code.NOT_LEADER_OR_FOLLOWER,
                                            _ -> Optional.empty()));
                })
                .map(lags -> lags.stream().flatMap(Optional::stream).toList());
    }

    /// Offsets of a deleted topic of that name do not count.
    private Promise<Optional<Lag>> measure(String group, String name, List<Offset> offsets) {
        Topics topics = shared.topics();
        return topics.withPartition(name, 0)
                .then(topic ->
                        Promise.all(
                                offsets.stream()
                                        .filter(each -> each.incarnation() == topic.incarnation())
                                        .toList(),
                                each ->
                                        topics.run(
                                                topic,
                                                topic.place(
                                                        each.partition(),
                                                        Optional.empty(),
                                                        Consistency.EVENTUAL),
                                                new LogQueries.Lag(
                                                        topic.incarnation(), each.offset()))))
                .map(counts ->
                        counts.stream().reduce(Long::sum).map(sum -> new Lag(group, name, sum)));
    }
}
