package io.capstan.sim.simulation;

import io.capstan.core.Bytes;
import io.capstan.core.compat.TableEntryCodec;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.ReplicaId;
import io.capstan.core.id.ShardId;
import io.capstan.core.id.TableId;
import io.capstan.core.request.AdminOperation;
import io.capstan.core.request.AdminOperation.MemberChange;
import io.capstan.core.request.Operation;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Query;
import io.capstan.core.request.Result;
import io.capstan.core.request.Row;
import io.capstan.core.shard.Member;
import io.capstan.core.shard.PartitionLayout;
import io.capstan.core.shard.Partitioning;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.sim.swarm.TableSpec;
import io.capstan.sim.workload.SimClient;
import io.capstan.sim.world.World;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;

/// The client that administers the cluster: it reads the catalog, creates tables, and moves
/// replicas and leadership.
///
/// It repeats a required change, such as the creation of a table, until it succeeds. It tries an
/// optional change once.
final class ClusterAdmin {
    private static final Duration TIMEOUT = Duration.ofSeconds(8);
    private static final long RETRY_DELAY_NANOS = 300_000_000;

    /// The ids of replicas that this client creates begin here, above those of new tables.
    private static final long FIRST_REPLICA = 1_000;

    /// The most learners that are added at a time.
    private static final int MAX_LEARNERS = 2;

    private final World world;
    private final SimClient client;
    private CatalogCopy catalog = CatalogCopy.EMPTY;
    private long lastReplica = FIRST_REPLICA;
    private long changesDone;
    private int pendingTasks;
    private boolean createsDirectories;

    ClusterAdmin(World world, SimClient client) {
        this.world = world;
        this.client = client;
    }

    /// From now on, tables by range are created as directory tables.
    void createDirectories() {
        createsDirectories = true;
    }

    CatalogCopy catalog() {
        return catalog;
    }

    /// Whether a required change is pending.
    boolean isBusy() {
        return pendingTasks > 0;
    }

    long changesDone() {
        return changesDone;
    }

    void submit(
            TableId table, ShardId shard, Operation operation, Consumer<Optional<Result>> then) {
        client.submit(
                table,
                shard,
                Consistency.LINEARIZABLE,
                operation,
                TIMEOUT,
                outcome ->
                        then.accept(
                                outcome instanceof Outcome.Done done
                                        ? Optional.of(done.result())
                                        : Optional.empty()));
    }

    /// Runs `job` after a delay.
    void runLater(Runnable job) {
        world.scheduler().at(world.now() + RETRY_DELAY_NANOS, job);
    }

    /// Reads the catalog and passes to `then` whether that succeeded.
    void readCatalog(Consumer<Boolean> then) {
        submit(
                TableId.SYSTEM,
                ShardId.SYSTEM,
                new Query.Scan(Bytes.EMPTY, Bytes.EMPTY, Query.MAX_ROWS, Bytes.EMPTY),
                result -> {
                    boolean read = result.isPresent() && result.get() instanceof Result.Rows;
                    if (read) catalog = CatalogCopy.of(((Result.Rows) result.get()).rows());
                    then.accept(read);
                });
    }

    /// Creates a table, with as many retries as needed, and passes its id to `then`.
    void createTable(TableSpec plan, Consumer<TableId> then) {
        pendingTasks++;
        tryCreate(plan, then);
    }

    private void tryCreate(TableSpec plan, Consumer<TableId> then) {
        submit(
                TableId.SYSTEM,
                ShardId.NONE,
                creation(plan),
                result -> {
                    Optional<TableId> made = result.flatMap(ClusterAdmin::createdTable);
                    if (made.isEmpty()) {
                        readCatalog(read -> findOrRetry(plan, then));
                    } else {
                        pendingTasks--;
                        readCatalog(read -> then.accept(made.get()));
                    }
                });
    }

    private AdminOperation creation(TableSpec plan) {
        var table = new AdminOperation.CreateTable(plan.name(), plan.policy());
        return createsDirectories && plan.policy().partitioning() == Partitioning.RANGE
                ? new AdminOperation.CreateDirectoryTable(
                        new AdminOperation.CreatePlacedTable(table, new TreeMap<>()),
                        PartitionLayout.KEY_VALUE)
                : table;
    }

    /// An earlier attempt may have created it although its response was lost.
    private void findOrRetry(TableSpec plan, Consumer<TableId> then) {
        Optional<TableId> found = catalog.table(plan.name());
        if (found.isEmpty()) {
            runLater(() -> tryCreate(plan, then));
            return;
        }
        pendingTasks--;
        then.accept(found.get());
    }

    private static Optional<TableId> createdTable(Result result) {
        return result instanceof Result.Rows(List<Row> rows, var more, var passed)
                        && !rows.isEmpty()
                ? Optional.of(TableEntryCodec.INSTANCE.decode(rows.getFirst().value()).id())
                : Optional.empty();
    }

    /// Moves one replica of the shard to `to`; does not retry. Does nothing if that node already
    /// has one.
    void moveReplica(ShardDescriptor shard, NodeId to, long choice) {
        if (shard.holdsRowsOn(to) || shard.configuration().isJoint()) return;
        List<ReplicaId> voters = List.copyOf(shard.configuration().voters());
        replaceVoter(shard, voters.get((int) (choice % voters.size())), to);
    }

    /// Adds a voter on `to` and removes `out`; does not retry.
    void replaceVoter(ShardDescriptor shard, ReplicaId out, NodeId to) {
        changeMembers(
                shard,
                List.of(
                        new MemberChange.AddVoter(new Member(newReplicaId(), to)),
                        new MemberChange.Remove(out)),
                done -> {});
    }

    /// Adds learners on up to two of these nodes; does not retry.
    void addLearners(ShardDescriptor shard, List<NodeId> nodes) {
        if (shard.configuration().isJoint()) return;
        List<MemberChange> added =
                nodes.stream()
                        .filter(node -> shard.replicaOn(node).isEmpty())
                        .limit(MAX_LEARNERS)
                        .<MemberChange>map(node ->
                                new MemberChange.AddLearner(new Member(newReplicaId(), node)))
                        .toList();
        if (!added.isEmpty()) changeMembers(shard, added, done -> {});
    }

    void removeLearners(ShardDescriptor shard) {
        changeMembers(
                shard,
                shard.configuration().learners().stream()
                        .<MemberChange>map(MemberChange.Remove::new)
                        .toList(),
                done -> {});
    }

    void transferLeadership(ShardDescriptor shard, NodeId to) {
        Optional<ReplicaId> target = shard.replicaOn(to);
        if (target.isEmpty()) return;
        submit(
                shard.table(),
                shard.shard(),
                new AdminOperation.TransferLeadership(target.get()),
                result -> countChange(result.isPresent()));
    }

    /// Requests one membership change and passes to `then` whether it succeeded.
    void changeMembers(ShardDescriptor shard, List<MemberChange> changes, Consumer<Boolean> then) {
        submit(
                shard.table(),
                shard.shard(),
                new AdminOperation.ChangeMembers(shard.epoch(), changes),
                result -> {
                    countChange(result.isPresent());
                    then.accept(result.isPresent());
                });
    }

    void countChange(boolean done) {
        if (done) changesDone++;
    }

    ReplicaId newReplicaId() {
        return new ReplicaId(++lastReplica);
    }
}
