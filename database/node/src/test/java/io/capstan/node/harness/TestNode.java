package io.capstan.node.harness;

import io.capstan.core.Bytes;
import io.capstan.core.catalog.NodeEntry;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.ReplicaId;
import io.capstan.core.id.ShardId;
import io.capstan.core.locality.Locality;
import io.capstan.core.port.Network;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.OperationKind;
import io.capstan.core.request.Request;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.core.trace.TraceContext;
import io.capstan.kernel.actor.Actor;
import io.capstan.kernel.actor.ActorAddress;
import io.capstan.kernel.actor.ActorEvent;
import io.capstan.kernel.actor.ActorInput;
import io.capstan.kernel.port.Clock;
import io.capstan.kernel.port.KvStore;
import io.capstan.kernel.port.Loops;
import io.capstan.kernel.port.Readers;
import io.capstan.kernel.port.RowProgramRunner;
import io.capstan.kernel.time.TimeInterval;
import io.capstan.kernel.trace.CoverageMark;
import io.capstan.kernel.trace.TraceStage;
import io.capstan.node.actor.HostObserver;
import io.capstan.node.handshake.StartOptions;
import io.capstan.node.host.Host;
import io.capstan.node.host.HostOptions;
import io.capstan.node.host.NodeStatus;
import io.capstan.node.host.Ports;
import io.capstan.node.identity.InitialCluster;
import io.capstan.node.version.ProgramVersions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// One node of the test cluster: a host, with its disk and store in memory, which survive it.
public final class TestNode implements HostObserver {
    public final String name;
    public final MemoryDisk disk = new MemoryDisk();
    public final MemoryStore store = new MemoryStore();
    public final List<String> failures = new ArrayList<>();
    public final List<String> refusedFrames = new ArrayList<>();
    public final List<Boolean> diskFullChanges = new ArrayList<>();
    public final List<String> snapshots = new ArrayList<>();
    public final List<String> events = new ArrayList<>();
    public int framesToAddresses;

    /// False is as if its TLS handshakes failed: the connections between nodes go on.
    public boolean canOpenConnections = true;

    public final Set<CoverageMark> marks = new LinkedHashSet<>();

    /// The stages that traced requests reached here, and the client requests answered with their
    /// durations.
    public final List<String> traceStages = new ArrayList<>();

    public final List<String> answeredRequests = new ArrayList<>();

    public int mostAnswersInTurn;

    /// Inputs delivered to actors so far.
    public long steps;

    public long receivedBytes;

    public long replicaSteps;

    /// Where the machine listens, and what its next start is told.
    public String address;

    public StartOptions startOptions = StartOptions.DEFAULT;
    public Runnable afterTurn = () -> {};
    public Loops loops = Loops.ONE;
    public Locality locality = Locality.NONE;

    /// The node whose data folder is on this machine.
    String nodeName;

    final Map<NodeId, String> peerAddresses = new TreeMap<>();
    final TestCluster cluster;
    boolean syncing = true;
    boolean flushing = true;
    private long aheadMillis;
    private @Nullable Host host;

    TestNode(TestCluster cluster, String name) {
        this.cluster = cluster;
        this.name = name;
        nodeName = name;
        address = name + ":1";
    }

    /// Replaces the data folder by the durable part of another machine's.
    public void restoreFrom(TestNode other) {
        nodeName = other.nodeName;
        disk.restoreFrom(other.disk);
        store.restoreFrom(other.store);
    }

    public Host host() {
        if (host == null) throw new AssertionError(name + " is down");
        return host;
    }

    public NodeId id() {
        return host().id();
    }

    public boolean isUp() {
        return host != null;
    }

    void start(HostOptions options, Optional<InitialCluster> founding, ProgramVersions program) {
        Ports ports =
                new Ports(
                        network(),
                        disk,
                        store,
                        this::read,
                        clock(),
                        cluster.random::nextLong,
                        TestPrograms.ALL);
        host = new Host(options, founding, ports.with(loops), this, program, startOptions);
    }

    private void read(long ticket, Readers.Job job) {
        cluster.laterIfUp(
                this,
                () -> host().readFinished(ticket, job.run(RowProgramRunner.NONE, 1_000, () -> 0)));
    }

    private Network network() {
        return new Network() {
            @Override
            public void send(NodeId to, Priority priority, Bytes frame) {
                cluster.send(TestNode.this, to, frame);
            }

            @Override
            public void sendToAddress(String to, Bytes frame) {
                framesToAddresses++;
                if (canOpenConnections) cluster.sendToAddress(TestNode.this, to, frame);
            }
        };
    }

    @Override
    public void nodesChanged(Collection<NodeEntry> nodes) {
        for (NodeEntry node : nodes) peerAddresses.put(node.id(), node.address());
    }

    /// The ids of its replicas, by shard.
    public SortedMap<ShardId, ReplicaId> replicas() {
        SortedMap<ShardId, ReplicaId> here = new TreeMap<>();
        for (NodeStatus.ReplicaStatus each : host().status().replicas())
            here.put(each.address().shard(), each.address().replica());
        return here;
    }

    /// Whether it has this many replicas, each one of three voters, and none that is lost.
    public boolean votesInShards(int shards) {
        NodeStatus status = host().status();
        return status.lost().isEmpty()
                && status.replicas().size() == shards
                && status.replicas().stream().allMatch(this::isOneOfThreeVoters);
    }

    private boolean isOneOfThreeVoters(NodeStatus.ReplicaStatus replica) {
        ShardDescriptor shard = replica.descriptor();
        ReplicaId id = replica.address().replica();
        return shard.configuration().voters().size() == 3
                && !shard.configuration().isJoint()
                && shard.nodeOf(id).equals(Optional.of(id()))
                && shard.configuration().isVoter(id);
    }

    Clock clock() {
        return new Clock() {
            @Override
            public long monotonicNanos() {
                return cluster.monotonicNanos();
            }

            @Override
            public TimeInterval wall() {
                return TimeInterval.around(cluster.wallMillis() + aheadMillis, 1);
            }
        };
    }

    /// From now on its wall clock is ahead of the cluster's by this much.
    public void setClockAhead(Duration by) {
        aheadMillis = by.toMillis();
    }

    /// Makes all that is in its store durable, as an orderly stop does.
    public void flushStore() {
        store.flush(0);
        store.takeFlushes().forEach(store::complete);
    }

    void kill() {
        host = null;
        peerAddresses.clear();
        disk.crash();
        store.crash();
    }

    /// Stops completing syncs, or completes them again.
    public void stallSyncs(boolean stalled) {
        syncing = !stalled;
    }

    /// Stops completing flushes of the store, or completes them again.
    public void stallFlushes(boolean stalled) {
        flushing = !stalled;
    }

    /// Flips a bit in each of this many bytes, spread over the first file of its log.
    public void corruptLog(int bytes) {
        String file =
                disk.files().stream()
                        .filter(each -> each.startsWith("log-"))
                        .findFirst()
                        .orElseThrow();
        long size = disk.size(file);
        for (int i = 1; i <= bytes; i++) {
            long at = size * i / (bytes + 1);
            int spoilt = disk.read(file, at, 1).at(0) ^ 0x20;
            disk.write(file, at, Bytes.wrap(new byte[] {(byte) spoilt}));
        }
    }

    /// The store's keys of the rows with this key, including tombstones and old versions.
    public List<Bytes> storedKeys(String key) {
        List<Bytes> places = new ArrayList<>();
        try (KvStore.Cursor all = store.latest().scan(Bytes.EMPTY, Bytes.EMPTY)) {
            while (all.next()) if (isRow(all.key(), key)) places.add(all.key());
        }
        return places;
    }

    /// The stored key is: shard and generation, the section, eight bytes of hash, the row's key. In
    /// tables with a log, an end mark and the timestamp follow.
    private static boolean isRow(Bytes stored, String key) {
        int end = stored.length() - 10;
        if (end >= 25 + key.length() && stored.at(16) == 'v')
            return stored.slice(end - key.length(), end).equals(Bytes.utf8(key));
        return stored.length() == 25 + key.length()
                && stored.at(16) == 'w'
                && stored.slice(25, stored.length()).equals(Bytes.utf8(key));
    }

    void receive(NodeId from, Bytes frame) {
        receivedBytes += frame.length();
        if (host != null) host.received(from, frame);
    }

    void run() {
        if (host == null) return;
        while (host.hasWork() || host.nextTimerNanos() <= cluster.monotonicNanos()) {
            int before = answeredRequests.size();
            host.turn();
            afterTurn.run();
            mostAnswersInTurn = Math.max(mostAnswersInTurn, answeredRequests.size() - before);
        }
        if (syncing)
            for (MemoryDisk.PendingSync sync : disk.takeSyncs())
                cluster.laterIfUp(
                        this,
                        () -> {
                            disk.complete(sync);
                            host().synced(sync.ticket());
                        });
        if (flushing)
            for (MemoryStore.PendingFlush flush : store.takeFlushes())
                cluster.laterIfUp(
                        this,
                        () -> {
                            store.complete(flush);
                            host().flushed(flush.ticket());
                        });
    }

    @Override
    public void inputHandled(ActorAddress actor, Actor<?> stepped, ActorInput<?> input) {
        steps++;
        if (!actor.shard().isNone()) replicaSteps++;
        stepped.checkInvariants();
    }

    @Override
    public void eventPublished(ActorAddress actor, ActorEvent fact) {
        if (fact instanceof ActorEvent.TraceRecorded(var event)) events.add(actor + " " + event);
        if (fact instanceof ActorEvent.MarkReached(var mark)) marks.add(mark);
    }

    @Override
    public void diskFullChanged(boolean isFull) {
        diskFullChanges.add(isFull);
    }

    @Override
    public void snapshotInstalled(ActorAddress replica, long index) {
        snapshots.add(replica + "@" + index);
    }

    @Override
    public void actorStopped(ActorAddress actor, Throwable why) {
        failures.add(actor + ": " + why.getMessage());
    }

    @Override
    public void frameRefused(NodeId from, String why) {
        refusedFrames.add(why);
    }

    @Override
    public void traceStageReached(
            TraceContext trace, TraceStage stage, ActorAddress where, String detail) {
        String at = where.shard().isNone() ? "node" : where.replica().toString();
        traceStages.add((stage + " " + at + " " + detail).strip());
    }

    @Override
    public void requestAnswered(Request request, NodeOutcome outcome, long begunNanos) {
        long took = cluster.monotonicNanos() - begunNanos;
        answeredRequests.add(
                OperationKind.of(request.operation())
                        + " in "
                        + took / 1_000_000
                        + " ms: "
                        + outcome);
    }
}
