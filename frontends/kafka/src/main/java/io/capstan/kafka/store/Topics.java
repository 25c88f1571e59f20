package io.capstan.kafka.store;

import io.capstan.client.Promise;
import io.capstan.client.Promise.Nothing;
import io.capstan.client.RequestFailure;
import io.capstan.client.gateway.KafkaDescription;
import io.capstan.client.gateway.LoadingMark;
import io.capstan.core.Bytes;
import io.capstan.core.catalog.TableEntry;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.id.NodeId;
import io.capstan.core.request.ErrorCategory;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Refusal;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.core.time.HybridTime;
import io.capstan.kafka.log.LogSteps;
import io.capstan.kafka.program.Code;
import io.capstan.kafka.program.Rejection;
import io.capstan.kafka.program.Slot;
import io.capstan.kafka.program.Step;
import io.capstan.kafka.transaction.TransactionSteps;
import io.capstan.node.Protocols;
import io.capstan.serving.GatewayNode;
import io.capstan.serving.cluster.ClusterNode;
import io.capstan.serving.cluster.ClusterView;
import io.capstan.serving.store.Definition;
import io.capstan.serving.store.DefinitionStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/// The definitions of all topics, and this node's cache of them.
///
/// The cache may be old. That is safe, because a partition refuses the steps of another
/// incarnation, and has its own copy of the rules by which it deletes records.
public final class Topics extends DefinitionStore<TopicDefinition, Topic> {
    /// For steps that only help: a topic whose shards have no quorum must be deletable too.
    private static final Duration BRIEF_WAIT = Duration.ofSeconds(2);

    private final StepRunner steps;
    private final Coordinators coordinators;
    private final Set<String> repairing = new TreeSet<>();

    Topics(GatewayNode node, StepRunner steps, Coordinators coordinators) {
        super(node, KafkaDescription.TOPICS);
        this.steps = steps;
        this.coordinators = coordinators;
    }

    /// While a restore runs, a topic that is missing or unfinished may be one that it is writing.
    @Override
    public Promise<Optional<TopicDefinition>> find(String name) {
        return super.find(name)
                .then(found ->
                        found.filter(TopicDefinition::isActive).isPresent()
                                ? Promise.of(found)
                                : requireOpen().map(_ -> found));
    }

    @Override
    public Promise<Optional<TopicDefinition>> change(
            String name, UnaryOperator<Optional<TopicDefinition>> change) {
        return requireOpen().then(_ -> super.change(name, change));
    }

    /// Fails if the table has the [LoadingMark], which [#decode] refuses.
    private Promise<Optional<TopicDefinition>> requireOpen() {
        return super.find(LoadingMark.KEY.utf8());
    }

    /// The topic, perhaps as it was a moment ago. It is read anew before the partition is called
    /// unknown.
    public Promise<Topic> withPartition(String name, int partition) {
        return known(name, () -> open(name))
                .then(topic -> topic.has(partition) ? Promise.of(topic) : latest(name, partition));
    }

    public Promise<Topic> latest(String name, int partition) {
        return known(name, () -> load(name))
                .map(topic -> {
                    Code.UNKNOWN_TOPIC_OR_PARTITION.unless(topic.has(partition));
                    return topic;
                });
    }

    private static Promise<Topic> known(String name, Supplier<Promise<Topic>> lookup) {
        if (!TopicDefinition.isValidName(name))
            return Promise.failed(Code.UNKNOWN_TOPIC_OR_PARTITION.rejection());
        return lookup.get()
                .recover(
                        RequestFailure.class,
                        why ->
                                Promise.failed(
                                        why.is(ErrorCode.UNKNOWN_TABLE)
                                                ? Code.UNKNOWN_TOPIC_OR_PARTITION.rejection()
                                                : why));
    }

    /// The latest definition of an active topic. Empty only if there is certainly none.
    public Promise<Optional<TopicDefinition>> findActive(String name) {
        return TopicDefinition.isValidName(name)
                ? find(name).map(found -> found.filter(TopicDefinition::isActive))
                : Promise.of(Optional.empty());
    }

    /// All active topics. A node that cannot ask a majority gives those that it knows.
    public Promise<List<TopicDefinition>> all() {
        return all(true).recover(RequestFailure.class, _ -> all(false));
    }

    private Promise<List<TopicDefinition>> all(boolean isConsistent) {
        List<TopicDefinition> found = new ArrayList<>();
        return visit("", isConsistent, each -> !each.isActive() || found.add(each)).map(_ -> found);
    }

    /// Refuses at once a linearizable step that could only wait for its deadline. That would hold
    /// up the connection's other topics.
    public void requireReplicas(Topic topic, int partition) {
        if (outageOf(topic, partition) != Outage.NONE) throw tooFewReplicas(topic);
    }

    /// The level at which a consumer learns a partition's latest state, or what stands in for that.
    /// Below `min.insync.replicas` nothing is appended, and Kafka serves what was committed before.
    public Consistency latestLevel(Topic topic, int partition) {
        Outage outage = outageOf(topic, partition);
        if (outage == Outage.NONE) return Consistency.LINEARIZABLE;
        if (outage == Outage.CUT_OFF
                && topic.table().policy().consistency() instanceof Consistency.Linearizable)
            throw tooFewReplicas(topic);
        return Consistency.EVENTUAL;
    }

    private enum Outage {
        NONE,
        /// A majority of the replicas is up, and the table needs more.
        TOO_FEW_IN_SYNC,
        CUT_OFF
    }

    private Outage outageOf(Topic topic, int partition) {
        ClusterView view = node.view();
        List<NodeId> dead =
                view.nodes().stream().filter(each -> !each.isAlive()).map(ClusterNode::id).toList();
        if (dead.isEmpty()) return Outage.NONE;
        TableEntry table = topic.table();
        Bytes prefix = Slot.prefixOf(partition);
        ShardDescriptor shard = view.shardOf(table.id(), prefix).orElse(null);
        Predicate<NodeId> isAlive = id -> !dead.contains(id);
        if (shard == null || Protocols.REGISTRY.serves(table.policy(), shard, isAlive))
            return Outage.NONE;
        if (shard.hasMajority(isAlive)) return Outage.TOO_FEW_IN_SYNC;
        // A leader elsewhere may reach the majority that this node misses.
        return view.isCutOffFrom(table.id(), prefix) ? Outage.CUT_OFF : Outage.NONE;
    }

    private RuntimeException tooFewReplicas(Topic topic) {
        return error(
                new Refusal(
                        ErrorCode.NO_QUORUM,
                        "too few replicas of "
                                + topic.table().name()
                                + " are reachable; start or replace the nodes that are down"));
    }

    /// Runs a step on a partition. If that shows the cached topic to be outdated, it is forgotten.
    public <R> Promise<R> run(Topic topic, StepRunner.Place place, Step<R> step) {
        return steps.run(place, step)
                .recover(
                        RuntimeException.class,
                        why -> {
                            if (Failures.is(why, ErrorCategory.MISSING_TABLE)
                                    || (why instanceof Rejection rejection
                                            && rejection.code()
                                                    == Code.UNKNOWN_TOPIC_OR_PARTITION)) {
                                forget(topic.definition().name());
                                repair(topic.definition());
                            }
                            throw why;
                        });
    }

    /// 0 if there was none.
    private long recoverySince(TopicDefinition topic) {
        Bytes recovery = node.view().lastRecovery();
        return !recovery.isEmpty()
                        && new HybridTime(recovery.longAt(0)).millis()
                                >= topic.origin().createdMillis()
                ? recovery.longAt(0)
                : 0;
    }

    /// A recovery leaves a shard empty if no replica of it has survived. Its partitions are created
    /// anew.
    private void repair(TopicDefinition topic) {
        if (recoverySince(topic) == 0 || !repairing.add(topic.name())) return;
        Failures.detach(
                requireOpen().then(_ -> finish(topic)).always(() -> repairing.remove(topic.name())),
                node.loop());
    }

    /// A topic that is not stored yet.
    public TopicDefinition draft(
            String name, int partitions, int replicas, SortedMap<String, String> configs) {
        if (!TopicDefinition.isValidName(name)
                || name.equals(TopicDefinition.GROUPS)
                || name.equals(TopicDefinition.TRANSACTIONS))
            throw Code.INVALID_TOPIC_EXCEPTION.because(
                    "a topic's name has 1 to 249 letters, digits, '.', '_' or '-', and is none of Kafka's own");
        requireFewPartitions(partitions);
        return new TopicDefinition(
                name,
                node.loop().randomLong() >>> 1,
                Definition.State.CREATING,
                partitions,
                replicas,
                1,
                0,
                TopicPolicy.normalize(configs),
                new TopicDefinition.Origin(node.view().time().millis(), false));
    }

    public static void requireFewPartitions(int partitions) {
        if (partitions < 1 || partitions > KafkaSettings.MAX_PARTITIONS)
            throw Code.INVALID_PARTITIONS.because(
                    "a topic has 1 to " + KafkaSettings.MAX_PARTITIONS + " partitions");
    }

    /// Gives the active topic with the draft's name, which is another if one has existed.
    public Promise<TopicDefinition> create(TopicDefinition draft) {
        TopicPolicy.checkNew(draft, node.view().nodesTakingReplicas());
        return askCoordinator(
                        draft.name(), new TransactionSteps.WasTopicDeleted(draft.name()), false)
                .then(wasDeleted -> heedingLeftTable(draft.replacingAnother(wasDeleted)))
                .then(this::store);
    }

    /// A definition outlasts its table. So a table that is found after the definition was missed is
    /// left over, or belongs to a topic that `store` will meet.
    private Promise<TopicDefinition> heedingLeftTable(TopicDefinition draft) {
        if (node.view().table(storageName(draft.name())).isEmpty()) return Promise.of(draft);
        return find(draft.name())
                .then(found ->
                        found.isPresent()
                                ? Promise.of(Optional.<TableEntry>empty())
                                : entryOf(draft.name()))
                .then(left ->
                        left.map(table -> new LeftTable(steps, table).definitionFor(draft))
                                .orElseGet(() -> Promise.of(draft)));
    }

    private Promise<TopicDefinition> store(TopicDefinition draft) {
        return Promise.repeat(() ->
                change(draft.name(), found -> found.or(() -> Optional.of(draft)))
                        .then(stored -> settle(stored.orElseThrow()))
                        .map(settled -> settled.filter(TopicDefinition::isActive)));
    }

    /// Without coordinators there are no producers to care for. Without an answer, the older ones
    /// must take a new epoch.
    private <R> Promise<R> askCoordinator(String name, Step<R> step, R otherwise) {
        if (coordinators.known().isEmpty()) return Promise.of(otherwise);
        return briefly(coordinators.run(name, step), otherwise);
    }

    private <R> Promise<R> briefly(Promise<R> work, R otherwise) {
        Promise<R> result = new Promise<>();
        Runnable cancel = node.loop().schedule(BRIEF_WAIT, () -> result.complete(otherwise));
        work.whenDone(result::complete, _ -> result.complete(otherwise));
        return result.always(cancel);
    }

    public Promise<?> remove(TopicDefinition topic) {
        return record(topic, now -> now.with(Definition.State.DELETING))
                .then(now ->
                        now.filter(its -> its.state() == Definition.State.DELETING)
                                .map(this::settle)
                                .orElse(Promise.of(now)));
    }

    /// Deletes an active topic whose table was dropped, or lost in a recovery. It drops no table,
    /// since a restore may have brought that back meanwhile.
    Promise<?> removeIfWithoutTable(TopicDefinition topic) {
        String name = topic.name();
        return entryOf(name)
                .then(table ->
                        table.isPresent()
                                ? Promise.of(Optional.of(topic))
                                : noteDeletion(name)
                                        .then(_ ->
                                                change(
                                                        name,
                                                        now ->
                                                                now.filter(its ->
                                                                        !its.equals(topic)))));
    }

    private Promise<Nothing> noteDeletion(String name) {
        return askCoordinator(name, new TransactionSteps.NoteDeletedTopic(name), Nothing.NOTHING);
    }

    /// Ends when all partitions have the change. `change` may run several times, and may reject.
    public Promise<Nothing> revise(Topic topic, UnaryOperator<TopicDefinition> change) {
        // After a recovery, partitions may have a revision that the definition has lost.
        long least = node.view().time().millis();
        return record(topic.definition(), now -> change.apply(now).withRevisionAtLeast(least))
                .then(now -> {
                    Code.UNKNOWN_TOPIC_OR_PARTITION.unless(
                            now.filter(its ->
                                            its.isActive()
                                                    && its.incarnation() == topic.incarnation())
                                    .isPresent());
                    return finish(now.orElseThrow());
                });
    }

    /// Completes a creation, deletion or change, whichever node has begun it.
    Promise<Nothing> finish(TopicDefinition topic) {
        if (!topic.isActive()) return settle(topic).map(_ -> Nothing.NOTHING);
        return latest(topic.name(), 0)
                .then(latest ->
                        prepare(latest)
                                .then(isOwn -> {
                                    Code.UNKNOWN_TOPIC_OR_PARTITION.unless(isOwn);
                                    return record(
                                            latest.definition(),
                                            now ->
                                                    now.withInstalled(
                                                            latest.definition().revision()));
                                }))
                .map(_ -> Nothing.NOTHING);
    }

    /// The first partition is first, so that two incarnations cannot share a table.
    @Override
    protected Promise<Boolean> prepare(Topic topic) {
        var install =
                new LogSteps.Install(topic.definition().rules(), recoverySince(topic.definition()));
        return steps.run(topic.place(0, Optional.empty()), install)
                .then(isOwn ->
                        isOwn
                                ? Promise.all(
                                                topic.partitions()
                                                        .subList(
                                                                1, topic.definition().partitions()),
                                                each ->
                                                        steps.run(
                                                                topic.place(each, Optional.empty()),
                                                                install))
                                        .map(all -> !all.contains(false))
                                : Promise.of(false));
    }

    @Override
    protected Promise<?> retire(Topic topic) {
        String name = topic.definition().name();
        return briefly(
                        Promise.all(
                                topic.partitions(),
                                each ->
                                        steps.run(
                                                topic.place(each, Optional.empty()),
                                                new LogSteps.Retire(topic.incarnation()))),
                        List.of())
                .together(noteDeletion(name));
    }

    @Override
    protected TopicDefinition decode(Bytes stored) {
        if (stored.equals(LoadingMark.VALUE))
            throw error(new Refusal(ErrorCode.NOT_READY, "the topics are being restored"));
        return Slot.decode(stored, TopicDefinition.class);
    }

    @Override
    protected String storageName(String name) {
        return TopicDefinition.tableName(name);
    }

    @Override
    protected Map<String, String> storageOptions(TopicDefinition topic) {
        return TopicPolicy.options(topic, node.view().nodesTakingReplicas());
    }

    @Override
    protected Topic bind(TopicDefinition topic, TableEntry table) {
        return new Topic(topic, table);
    }

    @Override
    protected TopicDefinition published(TopicDefinition prepared, TopicDefinition latest) {
        return latest.with(Definition.State.ACTIVE).withInstalled(prepared.revision());
    }

    @Override
    protected RuntimeException error(NodeOutcome outcome) {
        return new RequestFailure(outcome);
    }

    @Override
    protected boolean isLasting(RuntimeException error) {
        return Failures.is(error, ErrorCategory.INVALID)
                || (error instanceof RequestFailure failure
                        && failure.is(ErrorCode.NOT_ENOUGH_NODES));
    }

    /// On a full disk, a shorter retention is the way out.
    @Override
    protected boolean freesSpace(TopicDefinition before, TopicDefinition after) {
        return before.isActive() && after.partitions() == before.partitions();
    }
}
