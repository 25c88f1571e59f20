package io.capstan.sqlstore;

import io.capstan.client.net.CapstanClient;
import io.capstan.client.net.ClientRuntime;
import io.capstan.core.Bytes;
import io.capstan.core.transaction.CommitProtocol;
import io.capstan.core.transaction.Isolation;
import io.capstan.core.transaction.LockMode;
import io.capstan.sql.store.KvException;
import io.capstan.sql.store.KvLocks;
import io.capstan.sql.store.KvPage;
import io.capstan.sql.store.KvScan;
import io.capstan.sql.store.KvSnapshot;
import io.capstan.sql.store.KvStaging;
import io.capstan.sql.store.KvTransaction;
import io.capstan.sql.store.WaitLimit;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// A transaction at the level `eventual`: an ordinary one for as long as its shards can give it a
/// snapshot, and else one that reads whatever a replica has ([ReplicaReads]).
///
/// A snapshot needs a leader's promise that no earlier write will follow, and a replica without a
/// majority never gets one. So a read that has waited for a second asks any replica. If that one
/// has been without a leader for long, the transaction falls back to it.
///
/// Invariants
/// 1. A transaction falls back only if it has neither written nor locked, and above READ COMMITTED
///    only with its first read.
/// 2. After that it can neither write nor lock, nor commit with conditions: `DELETE` must not
///    report that it found no rows.
final class EventualTransaction implements KvTransaction {

    /// How long a read waits for its snapshot before it asks a replica, and for that answer.
    private static final Duration PATIENCE = Duration.ofSeconds(1);

    private record Expected(String keyspace, Bytes key, @Nullable Bytes value) {}

    /// Ends the wait for a snapshot.
    private static final class NoMajority extends RuntimeException {
        private static final long serialVersionUID = 1;
    }

    private final Keyspaces keyspaces;
    private final RecentOutages outages;
    private final ClientRuntime runtime;
    private final Isolation isolation;
    private final WaitLimit limit;
    private final KvTransaction ordinary;
    private final List<Expected> expected = new ArrayList<>();
    private boolean mayFallBack = true;
    private @Nullable ReplicaReads fallback;
    private @Nullable Consumer<ReplicaReads> waitingRead;
    private long askReplicaAtNanos;

    /// `begin` starts the ordinary transaction.
    EventualTransaction(
            Keyspaces keyspaces,
            RecentOutages outages,
            ClientRuntime runtime,
            Isolation isolation,
            WaitLimit limit,
            Function<WaitLimit, KvTransaction> begin) {
        this.keyspaces = keyspaces;
        this.outages = outages;
        this.runtime = runtime;
        this.isolation = isolation;
        this.limit = limit;
        ordinary = begin.apply(new SnapshotWait());
    }

    private final class SnapshotWait implements WaitLimit {
        @Override
        public void check() {
            limit.check();
            if (waitingRead == null || runtime.monotonicNanos() - askReplicaAtNanos < 0) return;
            if (meetsOldReplica(waitingRead)) throw new NoMajority();
            askReplicaAtNanos = runtime.monotonicNanos() + PATIENCE.toNanos();
        }

        @Override
        public long lockTimeoutMillis() {
            return limit.lockTimeoutMillis();
        }
    }

    private <T> T read(
            String keyspace, Function<KvTransaction, T> inSnapshot, Function<ReplicaReads, T> any) {
        Consumer<ReplicaReads> trial =
                reads -> {
                    var _ = any.apply(reads);
                };
        try {
            if (mayFallBack && outages.contains(keyspace) && meetsOldReplica(trial)) fallBack();
            if (fallback != null) return readAtReplica(fallback, any);
            waitingRead = mayFallBack ? trial : null;
            askReplicaAtNanos = runtime.monotonicNanos() + PATIENCE.toNanos();
            T result = inSnapshot.apply(ordinary);
            mayFallBack &= isolation == Isolation.READ_COMMITTED;
            return result;
        } catch (NoMajority _) {
            outages.add(keyspace);
            return readAtReplica(fallBack(), any);
        } finally {
            waitingRead = null;
            expected.clear();
        }
    }

    /// False also if no replica answers, or the table's floor forbids the level.
    private boolean meetsOldReplica(Consumer<ReplicaReads> read) {
        var trial = new ReplicaReads(keyspaces, PATIENCE);
        try {
            for (Expected row : expected) trial.getAll(row.keyspace(), List.of(row.key()));
            read.accept(trial);
            return trial.metOldReplica();
        } catch (KvException _) {
            return false;
        }
    }

    private ReplicaReads fallBack() {
        ordinary.rollback();
        mayFallBack = false;
        fallback = new ReplicaReads(keyspaces, CapstanClient.DEFAULT_DEADLINE);
        return fallback;
    }

    private <T> T readAtReplica(ReplicaReads reads, Function<ReplicaReads, T> read) {
        limit.check();
        for (Expected row : expected) {
            Bytes value = reads.getAll(row.keyspace(), List.of(row.key())).getFirst();
            if (!Objects.equals(value, row.value()))
                throw new KvException(
                        KvException.Kind.EXPECTATION_FAILED, "the schema has changed");
        }
        return read.apply(reads);
    }

    /// The transaction for a step that needs a majority.
    private KvTransaction forWriting() {
        if (fallback != null)
            throw new KvException(
                    KvException.Kind.UNAVAILABLE,
                    "the transaction has read from a replica without a majority, and can neither"
                            + " write nor lock; retry when more nodes are up");
        mayFallBack = false;
        return ordinary;
    }

    @Override
    public Optional<KvSnapshot> holdSnapshot() {
        return fallback == null ? ordinary.holdSnapshot() : Optional.empty();
    }

    @Override
    public void beginStatement() {
        if (fallback == null) ordinary.beginStatement();
        else if (isolation == Isolation.READ_COMMITTED)
            fallback = new ReplicaReads(keyspaces, CapstanClient.DEFAULT_DEADLINE);
    }

    @Override
    public @Nullable Bytes get(String keyspace, Bytes key) {
        return getAll(keyspace, List.of(key)).getFirst();
    }

    @Override
    public List<@Nullable Bytes> getAll(String keyspace, List<Bytes> keys) {
        return read(
                keyspace,
                snapshot -> snapshot.getAll(keyspace, keys),
                replica -> replica.getAll(keyspace, keys));
    }

    @Override
    public KvPage scan(KvScan scan) {
        return read(
                scan.keyspace(), snapshot -> snapshot.scan(scan), replica -> replica.scan(scan));
    }

    @Override
    public KvPage scanVerified(KvScan scan) {
        return forWriting().scanVerified(scan);
    }

    @Override
    public List<@Nullable Bytes> lockAll(String keyspace, List<Bytes> keys, LockMode mode) {
        return forWriting().lockAll(keyspace, keys, mode);
    }

    @Override
    public @Nullable Bytes lockNoWait(String keyspace, Bytes key, LockMode mode) {
        return forWriting().lockNoWait(keyspace, key, mode);
    }

    @Override
    public KvLocks locks() {
        return ordinary.locks();
    }

    @Override
    public void put(String keyspace, Bytes key, Bytes value) {
        forWriting().put(keyspace, key, value);
    }

    @Override
    public void delete(String keyspace, Bytes key) {
        forWriting().delete(keyspace, key);
    }

    @Override
    public void expect(String keyspace, Bytes key, @Nullable Bytes value) {
        if (mayFallBack || fallback != null) expected.add(new Expected(keyspace, key, value));
        if (fallback == null) ordinary.expect(keyspace, key, value);
    }

    @Override
    public int savepoint() {
        return fallback == null ? ordinary.savepoint() : 0;
    }

    @Override
    public void rollbackTo(int savepoint) {
        if (fallback == null) ordinary.rollbackTo(savepoint);
    }

    @Override
    public Optional<KvStaging> staging() {
        return fallback == null ? ordinary.staging() : Optional.empty();
    }

    @Override
    public long heapBytes() {
        return ordinary.heapBytes();
    }

    @Override
    public void useCommitProtocol(CommitProtocol protocol) {
        ordinary.useCommitProtocol(protocol);
    }

    @Override
    public void commit() {
        if (fallback == null || !expected.isEmpty()) forWriting().commit();
    }

    @Override
    public void rollback() {
        ordinary.rollback();
    }
}
