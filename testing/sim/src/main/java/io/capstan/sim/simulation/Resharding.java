package io.capstan.sim.simulation;

import io.capstan.core.Bytes;
import io.capstan.core.directory.DirectoryEntry;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.ShardId;
import io.capstan.core.id.TableId;
import io.capstan.core.random.Randomness;
import io.capstan.core.request.AdminOperation;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Refusal;
import io.capstan.core.shard.Partitioning;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.sim.fault.Fault;
import io.capstan.sim.fault.FaultKind;
import io.capstan.sim.invariant.ViolationCollector;
import io.capstan.sim.swarm.CampaignOverrides;
import io.capstan.sim.swarm.TableSpec;
import io.capstan.sim.workload.ClientLoad;
import io.capstan.sim.workload.ReshardMark;
import io.capstan.sim.workload.SimClient;
import io.capstan.sim.workload.Workload;
import io.capstan.sim.world.SimNode;
import io.capstan.sim.world.World;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/// Splits, merges and moves the shards of all tables with a log, at random and as often as the
/// faults allow. Clients send a burst at each change, and [BatchClient]s use a table of their own.
///
/// It checks that the shards of each table cover its keys exactly once in every state of the
/// catalog, and that every change ends once the faults have.
final class Resharding {
    /// The sessions that it needs.
    static final int CLIENTS = 2;

    private static final long MILLI = 1_000_000;
    private static final long MAX_PAUSE_NANOS = 600 * MILLI;

    /// A change takes about so long after its request.
    private static final long CHANGE_NANOS = 80 * MILLI;

    /// A table with so many shards is only merged.
    private static final int MAX_SHARDS = 4;

    private static final double MOVES = 0.1;
    private static final double DIRECTORY_CHANGES = 0.5;
    private static final double LOST_ANSWERS = 0.2;
    private static final double CHANGES_OF_OWN_TABLE = 0.3;

    private final World world;
    private final TableSpec template;
    private final ClusterAdmin admin;
    private final ClientLoad workload;
    private final DataLossFaults dataLoss;
    private final ViolationCollector violations;
    private final RunCounters counters;
    private final Randomness random;
    private final List<BatchClient> clients = new ArrayList<>();
    private final SortedMap<TableId, Integer> shardCounts = new TreeMap<>();
    private Optional<DirectoryChanges> directories = Optional.empty();
    private TableId ownTable = TableId.SYSTEM;
    private int openRequests;
    private boolean stopped;
    private boolean done;

    Resharding(
            ExternalWorkload.Run run,
            ClusterAdmin admin,
            ClientLoad workload,
            DataLossFaults dataLoss,
            RunCounters counters) {
        this.world = run.world();
        this.template = run.config().tables().getFirst();
        this.admin = admin;
        this.workload = workload;
        this.dataLoss = dataLoss;
        this.violations = run.violations();
        this.counters = counters;
        random = new Randomness(run.config().seed()).stream("resharding");
    }

    /// Changes the directories of tables too. Call it before nodes start.
    void addDirectories(DirectoryChanges changes) {
        directories = Optional.of(changes);
        world.setLocalities(DirectoryChanges::localityOf);

        if (workload instanceof Workload plain) plain.usePartitionedKeys();
    }

    void createTable(List<SimClient> sessions) {
        String partitioning = random.nextBoolean() ? "range" : "hash";
        TableSpec table =
                new TableSpec("batches", 1, 3)
                        .withProtocolOf(template)
                        .withOptions(
                                CampaignOverrides.parseOptions("partitioning=" + partitioning));
        admin.createTable(
                table,
                id -> {
                    ownTable = id;
                    var run =
                            new BatchClient.Run(
                                    world,
                                    id,
                                    table.policy().partitioning(),
                                    violations,
                                    counters::markReached);
                    for (SimClient session : sessions) {
                        String name = (directories.isPresent() ? "/" : "-") + clients.size();
                        clients.add(new BatchClient(run, name, session, random.stream(name)));
                    }
                });
    }

    boolean isReady() {
        return !clients.isEmpty();
    }

    void start() {
        clients.forEach(BatchClient::start);
        changeLater();
    }

    void stop() {
        stopped = true;
        clients.forEach(BatchClient::stop);
    }

    /// Whether it has stopped, and the catalog has no change that is under way.
    boolean isDone() {
        return done && clients.stream().allMatch(BatchClient::isIdle);
    }

    private void changeLater() {
        world.scheduler().at(world.now() + random.below(MAX_PAUSE_NANOS), this::readCatalog);
    }

    private void readCatalog() {
        boolean isLast = stopped && openRequests == 0;
        admin.readCatalog(read -> {
            if (read) admin.catalog().shardsByTable().forEach(this::check);
            if (read) directories.ifPresent(its -> its.check(admin.catalog().whole()));
            if (read && !stopped) change();
            if (read && stopped && openRequests == 0)
                directories.ifPresent(its -> its.resumptions().forEach(this::submit));
            done =
                    read
                            && isLast
                            && admin.catalog().unfinishedChanges().isEmpty()
                            && unmetEntries().isEmpty();
            if (!done) changeLater();
        });
    }

    private List<DirectoryEntry> unmetEntries() {
        return directories.map(DirectoryChanges::unmetEntries).orElse(List.of());
    }

    private void check(TableId table, List<ShardDescriptor> shards) {
        Bytes next = Bytes.EMPTY;
        for (ShardDescriptor shard : shards) {
            if (!shard.range().from().equals(next)
                    || shard.range().until().isEmpty() != shard.equals(shards.getLast()))
                violations.report(
                        ViolationCollector.BOUNDS, "the catalog has the shards " + shards);
            next = shard.range().until();
        }
        Integer before = shardCounts.put(table, shards.size());
        if (before == null || before == shards.size()) return;
        boolean isHashed = shards.getFirst().partitioning() == Partitioning.HASH;
        if (before < shards.size())
            counters.markReached(
                    isHashed ? ReshardMark.HASH_SHARD_SPLIT : ReshardMark.RANGE_SHARD_SPLIT);
        else
            counters.markReached(
                    isHashed ? ReshardMark.HASH_SHARDS_MERGED : ReshardMark.RANGE_SHARDS_MERGED);
    }

    private void change() {
        Optional<ClientLoad.HotKey> hot =
                random.chance(CHANGES_OF_OWN_TABLE)
                        ? Optional.of(
                                new ClientLoad.HotKey(
                                        ownTable, random.pick(random.pick(clients).keys())))
                        : workload.hotKey(random);
        if (directories.isPresent() && random.chance(DIRECTORY_CHANGES))
            hot.flatMap(directories.get()::changeAt).ifPresent(this::request);
        else changeShards(hot);
    }

    private void changeShards(Optional<ClientLoad.HotKey> hot) {
        SortedMap<TableId, List<ShardDescriptor>> tables = admin.catalog().shardsByTable();
        TableId table =
                hot.map(ClientLoad.HotKey::table)
                        .orElseGet(() -> random.pick(List.copyOf(tables.keySet())));
        List<ShardDescriptor> shards = tables.get(table);
        if (shards == null) return;
        ShardDescriptor shard = random.pick(shards);
        if (random.chance(MOVES)) move(shard);
        else if (random.below(MAX_SHARDS - 1) < shards.size() - 1)
            merge(shards.get(random.below(shards.size() - 1)));
        else if (hot.isPresent() && random.chance(0.8))
            request(new AdminOperation.SplitTable(table, hot.get().key()));
        else request(new AdminOperation.SplitShard(table, shard.shard(), shard.range().until()));
    }

    private void merge(ShardDescriptor left) {
        request(new AdminOperation.MergeShards(left.table(), left.shard(), left.range().until()));
    }

    private void move(ShardDescriptor shard) {
        NodeId target = random.pick(world.nodes()).id();
        if (admin.catalog().containsNode(target) && !dataLoss.isDamaged(target))
            admin.moveReplica(shard, target, random.below(1_000));
    }

    /// The clients repeat these requests after the change, although they took effect before it.
    private void loseAnswersOfABurst() {
        List<Integer> places = world.nodes().stream().map(SimNode::place).toList();
        Fault mute = new Fault(world.now(), FaultKind.MUTE, places, CHANGE_NANOS, 0);
        FaultActions.scheduleEnd(world, mute, world.beginOnNetwork(mute));
        workload.burst();
        clients.forEach(BatchClient::act);
    }

    private void request(AdminOperation change) {
        if (random.chance(LOST_ANSWERS)) loseAnswersOfABurst();
        submit(change);
        world.scheduler().at(world.now() + random.below(CHANGE_NANOS), workload::burst);
        for (BatchClient client : clients)
            world.scheduler().at(world.now() + random.below(CHANGE_NANOS), client::act);
    }

    private void submit(AdminOperation change) {
        world.logEvent(0, "requests " + change);
        openRequests++;
        admin.submit(
                TableId.SYSTEM,
                ShardId.NONE,
                change,
                result -> {
                    openRequests--;
                    admin.countChange(result.isPresent());
                });
    }

    /// Counts what a command has met in a replica's log.
    static void commandApplied(ShardId shard, NodeOutcome outcome, RunCounters counters) {
        if (outcome instanceof Refusal refused && refused.code() == ErrorCode.SHARD_MOVED)
            counters.markReached(ReshardMark.COMMAND_MET_NEW_BOUNDS);
        else if (outcome instanceof Outcome.Done answer && !answer.shard().equals(shard))
            counters.markReached(ReshardMark.RETRY_FOUND_INHERITED_RECORD);
    }

    @Override
    public String toString() {
        return admin.catalog().unfinishedChanges()
                + " "
                + unmetEntries()
                + " "
                + admin.catalog().shards();
    }
}
