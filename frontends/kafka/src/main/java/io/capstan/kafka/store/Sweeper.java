package io.capstan.kafka.store;

import io.capstan.client.Promise;
import io.capstan.client.Promise.Nothing;
import io.capstan.core.consistency.Consistency;
import io.capstan.kafka.program.Code;
import io.capstan.kafka.transaction.TransactionSteps;
import io.capstan.node.control.job.LeasedKind;
import io.capstan.serving.GatewayNode;
import io.capstan.serving.cluster.BackgroundJob;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;

/// The work that no client waits for: it ends overdue transactions, finishes the changes of topics
/// that a dead node has left, and requests compaction. The first live node with this gateway looks
/// for it, at any replica, since the next look finds what that did not know yet.
public final class Sweeper {
    private static final Duration TRANSACTION_PERIOD = Duration.ofSeconds(1);

    /// Further overdue transactions wait for the next look.
    private static final int MAX_ENDING = 256;

    private final KafkaNode shared;
    private final GatewayNode node;
    private final Set<String> endingTransactions = new TreeSet<>();
    private boolean isStopped;

    public Sweeper(KafkaNode shared) {
        this.shared = shared;
        node = shared.node();
    }

    public void start() {
        repeat(TRANSACTION_PERIOD, this::endTransactions);
        repeat(shared.settings().cleanerPeriod(), this::examineTopics);
    }

    public void stop() {
        isStopped = true;
    }

    private void repeat(Duration period, Supplier<Promise<?>> look) {
        if (isStopped) return;
        Failures.detach(
                node.loop()
                        .pause(period)
                        .then(_ ->
                                node.isFirstGateway() && !isStopped
                                        ? look.get().map(_ -> true)
                                        : Promise.of(true))
                        .always(() -> repeat(period, look)),
                node.loop());
    }

    private Promise<?> endTransactions() {
        if (shared.coordinators().known().isEmpty()) return Promise.done();
        return shared.coordinators()
                .list(
                        Consistency.EVENTUAL,
                        TransactionSteps.ListOverdue::new,
                        id -> id,
                        ids -> {
                            ids.forEach(this::end);
                            return Promise.done();
                        });
    }

    /// A transaction with an unreachable partition holds up no other.
    private void end(String id) {
        if (endingTransactions.size() >= MAX_ENDING || !endingTransactions.add(id)) return;
        Failures.detach(
                shared.coordinators()
                        .run(id, new TransactionSteps.AbortIfOverdue(id))
                        .then(_ -> shared.transactions().finish(id))
                        .always(() -> endingTransactions.remove(id)),
                node.loop());
    }

    private Promise<?> examineTopics() {
        if (!shared.topics().exists()) return Promise.done();
        List<String> compacted = new ArrayList<>();
        return shared.topics()
                .visit(
                        "",
                        false,
                        topic -> {
                            if (topic.isActive()
                                    && node.view()
                                            .table(TopicDefinition.tableName(topic.name()))
                                            .isEmpty())
                                Failures.detach(
                                        shared.topics().removeIfWithoutTable(topic), node.loop());
                            else if (!topic.isSettled())
                                node.jobs()
                                        .request(
                                                LeasedKind.SWEEP,
                                                "finish the change of Kafka topic " + topic.name(),
                                                job -> finish(topic.name(), job));
                            else if (topic.isCompacted()) compacted.add(topic.name());
                            return true;
                        })
                .map(_ -> {
                    if (!compacted.isEmpty())
                        node.jobs()
                                .request(
                                        LeasedKind.SWEEP,
                                        "compact Kafka topics",
                                        job -> compact(compacted, job));
                    return true;
                });
    }

    /// After a failure the next look requests it again.
    private Promise<Boolean> finish(String name, BackgroundJob job) {
        return attempt(() ->
                shared.topics()
                        .find(name)
                        .then(found ->
                                found.filter(topic -> !topic.isSettled())
                                        .map(topic ->
                                                job.batch(() -> shared.topics().finish(topic)))
                                        .orElse(Promise.done())));
    }

    /// One pass runs at a time, which bounds their memory.
    private Promise<Boolean> compact(List<String> names, BackgroundJob job) {
        return Promise.forEach(
                        names,
                        name ->
                                attempt(() ->
                                        shared.topics()
                                                .latest(name, 0)
                                                .then(topic -> compact(topic, job))))
                .map(_ -> true);
    }

    private Promise<Nothing> compact(Topic topic, BackgroundJob job) {
        if (!topic.definition().isCompacted()) return Promise.done();
        return Promise.all(
                        topic.partitions(),
                        each ->
                                Failures.orElse(
                                        () -> Compaction.plan(shared, topic, each),
                                        Code.NOT_LEADER_OR_FOLLOWER,
                                        _ -> Optional.empty()))
                .then(passes ->
                        Promise.forEach(
                                topic.partitions(),
                                each ->
                                        passes.get(each)
                                                .map(pass ->
                                                        attempt(() ->
                                                                new Compaction(
                                                                                shared, job, topic,
                                                                                each, pass)
                                                                        .run()))
                                                .orElse(Promise.of(true))));
    }

    private static Promise<Boolean> attempt(Supplier<Promise<?>> work) {
        return Failures.orElse(
                () -> work.get().map(_ -> true), Code.NOT_LEADER_OR_FOLLOWER, _ -> true);
    }
}
