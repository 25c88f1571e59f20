package io.capstan.node.replica;

import io.capstan.core.Bytes;
import io.capstan.core.consistency.Trait;
import io.capstan.core.format.ClusterVersion;
import io.capstan.core.format.Feature;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.ReplicaId;
import io.capstan.core.id.ShardId;
import io.capstan.core.shard.Member;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.core.trace.TraceContext;
import io.capstan.core.wire.Envelope;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import io.capstan.kernel.log.FetchRequest;
import io.capstan.kernel.log.FetchResult;
import io.capstan.kernel.log.SnapshotChunk;
import io.capstan.kernel.port.KvStore;
import io.capstan.kernel.time.CurrentTime;
import io.capstan.kernel.wire.SnapshotChunkCodec;
import io.capstan.node.actor.HostPart;
import io.capstan.node.catalog.Catalog;
import io.capstan.storage.log.NodeLog;
import io.capstan.storage.log.ReplicaLog;
import io.capstan.storage.shard.InstallResult;
import io.capstan.storage.shard.SnapshotInstaller;
import io.capstan.storage.shard.StateGenerations;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Gets another replica's snapshot for a voter that has lost its state, but not its log. Such a
/// voter has broken no promise, so it goes on under its id. Unlike a replacement this needs no
/// leader and no majority, so a shard heals also when most of its replicas are damaged at once.
///
/// Invariants
/// 1. Only protocols whose replicas apply nothing but committed entries, and do not lie, take part.
/// 2. A snapshot is taken only if the replica forgets no entry by it that it may have acknowledged.
public final class StateFetches implements HostPart {
    /// Further replicas wait for their turn. Each fetch has one chunk on its way.
    private static final int MAX_FETCHES = 4;

    /// A question is repeated after twice the time that the last chunk took, within these limits.
    /// Else a slow link would fill up with repeated chunks.
    private static final long MIN_RETRY_NANOS = 500_000_000L;

    private static final long MAX_RETRY_NANOS = 4_000_000_000L;

    /// After so many questions for a first chunk without a useful answer, the next peer is asked.
    private static final int TRIES_PER_PEER = 4;

    /// After so many in a row the fetch makes room for others, and the shard may replace the
    /// replica.
    private static final int MAX_TRIES = 20;

    private static final class Fetch {
        final ReplicaLog log;
        final SnapshotInstaller installer;
        NodeId source = NodeId.NONE;
        long index;
        int number;
        int tries;
        long askAtNanos = Long.MIN_VALUE;
        long firstAskedNanos;
        long retryNanos = MIN_RETRY_NANOS;
        @Nullable SnapshotChunk arrived;

        Fetch(ReplicaLog log, SnapshotInstaller installer) {
            this.log = log;
            this.installer = installer;
        }
    }

    private final NodeId self;
    private final Catalog catalog;
    private final Replicas replicas;
    private final NodeLog log;
    private final KvStore kv;
    private final StoreWriter store;
    private final SnapshotTransfers snapshots;
    private final BiConsumer<NodeId, Envelope> sender;
    private final ClusterVersion version;

    /// The first [#MAX_FETCHES] are at work.
    private final List<Fetch> fetches = new ArrayList<>();

    public StateFetches(
            NodeId self,
            Catalog catalog,
            Replicas replicas,
            NodeLog log,
            KvStore kv,
            StoreWriter store,
            SnapshotTransfers snapshots,
            BiConsumer<NodeId, Envelope> sender,
            ClusterVersion version) {
        this.self = self;
        this.catalog = catalog;
        this.replicas = replicas;
        this.log = log;
        this.kv = kv;
        this.store = store;
        this.snapshots = snapshots;
        this.sender = sender;
        this.version = version;
    }

    public static boolean appliesTo(ShardDescriptor shard, Catalog catalog) {
        return catalog.has(shard, Trait.ONE_ORDER)
                && Stream.of(Trait.EPOCHS, Trait.BYZANTINE, Trait.IN_MEMORY)
                        .noneMatch(trait -> catalog.has(shard, trait));
    }

    /// Call it once the replicas are recovered: a state is only ever lost between two hosts.
    public void begin() {
        if (!version.allows(Feature.STATE_FETCHES)) return;
        for (ReplicaLog each : log.replicas()) {
            if (!isWanted(each) || StateGenerations.owner(kv.latest(), each.shard()).isPresent())
                continue;
            fetches.add(new Fetch(each, new SnapshotInstaller(kv, each.shard(), each.replica())));
            replicas.lost().delayReplacement(each.shard());
        }
    }

    private boolean isWanted(ReplicaLog own) {
        return replicas.lost().has(own.shard(), own.replica())
                && replicas.hasWholeLog(own.shard(), own.replica())
                && catalog.shard(own.shard()).filter(row -> appliesTo(row, catalog)).isPresent()
                && !peers(own).isEmpty();
    }

    private List<NodeId> peers(ReplicaLog own) {
        return catalog.shard(own.shard()).stream()
                .flatMap(row -> row.members().stream())
                .map(Member::node)
                .filter(node -> !node.equals(self))
                .distinct()
                .toList();
    }

    public void received(NodeId from, Envelope envelope) {
        if (envelope.kind() == Envelope.STATE_WANTED) {
            answer(from, envelope.shard(), new WireReader(envelope.body()));
            return;
        }
        SnapshotChunk chunk = SnapshotChunkCodec.INSTANCE.decode(envelope.body());
        for (Fetch fetch : atWork())
            if (fetch.log.shard().equals(chunk.descriptor().shard())
                    && fetch.source.equals(from)
                    && chunk.number() == fetch.number
                    && (chunk.number() == 0 || chunk.index() == fetch.index)
                    && fits(chunk, fetch.log)) fetch.arrived = chunk;
    }

    private void answer(NodeId asker, ShardId shard, WireReader question) {
        ReplicaSlot<?> slot = replicas.running(shard);
        if (slot == null
                || slot.store.isUninitialized()
                || !appliesTo(slot.store.descriptor(), catalog)) return;
        snapshots.readChunk(
                slot,
                new FetchRequest.Chunk(question.varint(), question.varintAsInt()),
                read -> {
                    if (read instanceof FetchResult.Chunk(SnapshotChunk chunk))
                        send(
                                asker,
                                Envelope.STATE_CHUNK,
                                shard,
                                SnapshotChunkCodec.INSTANCE.encode(chunk));
                });
    }

    /// The log must continue the snapshot, or hold nothing beyond it that counts. In Raft no entry
    /// counts that follows one of another term than the committed one.
    private boolean fits(SnapshotChunk chunk, ReplicaLog own) {
        if (chunk.index() < own.previousIndex()
                || !chunk.descriptor().configuration().contains(own.replica())) return false;
        return own.termAt(chunk.index()) == chunk.term()
                || chunk.index() >= own.lastIndex()
                || catalog.keepsWritesInNewestLog(chunk.descriptor());
    }

    private List<Fetch> atWork() {
        return fetches.isEmpty()
                ? List.of()
                : List.copyOf(fetches.subList(0, Math.min(MAX_FETCHES, fetches.size())));
    }

    @Override
    public void run(CurrentTime now) {
        if (store.isBlocked()) return;
        for (Fetch fetch : atWork()) {
            if (!isWanted(fetch.log)) cancel(fetch);
            else if (fetch.arrived != null) install(fetch, fetch.arrived);
            else if (now.monotonicNanos() >= fetch.askAtNanos) ask(fetch, now.monotonicNanos());
        }
    }

    /// A successor's creation deletes the unfinished snapshot by itself.
    private void cancel(Fetch fetch) {
        ShardId shard = fetch.log.shard();
        if (!replicas.hasSuccessor(shard)) fetch.installer.abandon(store.nextBatch());
        snapshots.scheduleCleanup(shard);
        replicas.lost().allowReplacement(shard);
        fetches.remove(fetch);
    }

    private void install(Fetch fetch, SnapshotChunk chunk) {
        fetch.arrived = null;
        switch (fetch.installer.install(chunk, SnapshotInstaller.NOTHING, store.nextBatch())) {
            case InstallResult.ChunkInstalled _, InstallResult.AlreadyInstalled _ -> {
                fetch.index = chunk.index();
                fetch.number++;
                fetch.tries = 0;
                fetch.askAtNanos = Long.MIN_VALUE;
            }
            case InstallResult.Refused _ -> fetch.number = 0;
            case InstallResult.SnapshotComplete _ -> {
                fetches.remove(fetch);
                replicas.stateFetched(chunk.descriptor(), fetch.log.replica());
            }
        }
        if (chunk.number() == 0) snapshots.scheduleCleanup(fetch.log.shard());
    }

    private void ask(Fetch fetch, long nowNanos) {
        ShardId shard = fetch.log.shard();
        if (fetch.tries == 0) {
            if (fetch.number > 0)
                fetch.retryNanos =
                        Math.clamp(
                                2 * (nowNanos - fetch.firstAskedNanos),
                                MIN_RETRY_NANOS,
                                MAX_RETRY_NANOS);
            fetch.firstAskedNanos = nowNanos;
        }
        if (++fetch.tries % MAX_TRIES == 0) {
            replicas.lost().allowReplacement(shard);
            fetches.remove(fetch);
            fetches.add(fetch);
            fetch.number = 0;
        }
        if (fetch.source.isNone() || (fetch.number == 0 && fetch.tries % TRIES_PER_PEER == 0)) {
            List<NodeId> peers = peers(fetch.log);
            fetch.source = peers.get((peers.indexOf(fetch.source) + 1) % peers.size());
        }
        fetch.askAtNanos = nowNanos + fetch.retryNanos;
        send(
                fetch.source,
                Envelope.STATE_WANTED,
                shard,
                new WireWriter().varint(fetch.index).varint(fetch.number).bytes());
    }

    private void send(NodeId to, int kind, ShardId shard, Bytes body) {
        sender.accept(
                to,
                new Envelope(
                        kind,
                        shard,
                        ReplicaId.NONE,
                        ReplicaId.NONE,
                        0,
                        TraceContext.NONE,
                        0,
                        body));
    }

    @Override
    public boolean hasWork() {
        for (Fetch fetch : atWork())
            if (fetch.askAtNanos == Long.MIN_VALUE || fetch.arrived != null)
                return !store.isBlocked();
        return false;
    }

    @Override
    public long nextTimerNanos() {
        long next = Long.MAX_VALUE;
        for (Fetch fetch : atWork())
            if (fetch.askAtNanos != Long.MIN_VALUE && !store.isBlocked())
                next = Math.min(next, fetch.askAtNanos);
        return next;
    }
}
