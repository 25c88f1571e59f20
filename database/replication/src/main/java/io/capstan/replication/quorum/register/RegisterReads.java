package io.capstan.replication.quorum.register;

import io.capstan.core.Bytes;
import io.capstan.core.consistency.ReadPosition;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Query;
import io.capstan.core.request.ReplicaEvidence;
import io.capstan.core.request.Request;
import io.capstan.core.request.Result;
import io.capstan.core.request.Row;
import io.capstan.core.shard.Position;
import io.capstan.core.time.HybridTime;
import io.capstan.core.time.VectorClock;
import io.capstan.core.time.WriterIncarnation;
import io.capstan.core.version.RowVersion;
import io.capstan.core.version.SeenRows;
import io.capstan.core.version.VersionedRow;
import io.capstan.replication.merge.ReadPage;
import io.capstan.replication.quorum.state.QuorumState;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/// Linearizable reads of several registers: one operation per key, [#MAX_CONCURRENT] at a time,
/// until the answer is full.
public final class RegisterReads {
    /// The most registers that one request reads at the same time; the others wait.
    private static final int MAX_CONCURRENT = 16;

    /// The most deleted registers that one page of a scan reads; the next page continues there.
    private static final int MAX_DELETED = 256;

    /// A page of a scan also ends after this time. After a restart every register needs a ballot,
    /// and a full page would take longer than its client waits.
    private static final long MAX_PAGE_NANOS = 500_000_000L;

    /// One read, and what it has found so far.
    static final class PendingRegisterRead {
        private final Request request;
        private final List<Bytes> keys;

        /// The most rows that the answer may have.
        private final int limit;

        /// Where a scan continues after the last key; empty at its end, and for a get.
        private final Bytes continuation;

        private final SortedMap<Integer, Row> rows = new TreeMap<>();
        private final TreeMap<WriterIncarnation, Long> seen = new TreeMap<>();
        private HybridTime coordinatorTime = HybridTime.ZERO;
        private HybridTime newest = HybridTime.ZERO;
        private ReplicaEvidence evidence = ReplicaEvidence.NONE;
        private long startNanos;
        private long bytes;
        private int started;
        private int found;
        private boolean failed;

        private PendingRegisterRead(Request request, List<Bytes> keys, Bytes continuation) {
            this.request = request;
            this.keys = keys;
            limit =
                    request.operation() instanceof Query.Scan scan
                            ? Math.clamp(scan.limit(), 1, Query.MAX_ROWS)
                            : Query.MAX_ROWS;
            this.continuation = continuation;
        }

        private void addVersion(Bytes key, RowVersion version) {
            seen.merge(version.dot().writer(), version.dot().number(), Math::max);
            coordinatorTime = HybridTime.max(coordinatorTime, version.coordinatorTime());
            if (version.value().isEmpty()) return;
            rows.put(
                    keys.indexOf(key),
                    new Row(
                            key,
                            version.value().get(),
                            version.visibleTimestamp(),
                            Bytes.EMPTY,
                            version.expiry()));
            newest = HybridTime.max(newest, version.visibleTimestamp());
            bytes += version.weight();
        }

        private boolean isDone(long nowNanos) {
            if (started == keys.size() || bytes >= Query.MAX_BYTES || rows.size() >= limit)
                return true;
            return request.operation() instanceof Query.Scan
                    && (started - rows.size() >= MAX_DELETED
                            || nowNanos - startNanos >= MAX_PAGE_NANOS);
        }

        /// How many registers are read next: a scan for one row rarely needs more than one.
        private int nextCount() {
            int count = started == 0 ? Math.min(limit, MAX_CONCURRENT) : MAX_CONCURRENT;
            return Math.min(count, keys.size() - started);
        }

        /// Drops rows above the limit. Returns how many keys the answer covers.
        private int trim() {
            int covered = started;
            while (rows.size() > limit) {
                covered = rows.lastKey();
                rows.remove(covered);
            }
            return covered;
        }
    }

    private final QuorumState state;
    private final RegisterCoordinator registers;

    RegisterReads(QuorumState state, RegisterCoordinator registers) {
        this.state = state;
        this.registers = registers;
    }

    public void read(Request request, Query.Get get) {
        List<Bytes> keys = get.keys().stream().distinct().toList();
        if (registers.isFull())
            state.refuse(
                    request.id(),
                    ErrorCode.OVERLOADED,
                    registers.pending()
                            + " conditional requests are pending at "
                            + state.node
                            + "; retry later");
        else readNext(new PendingRegisterRead(request, keys, Bytes.EMPTY));
    }

    /// Reads the keys that a majority reported for the range of a scan. Every row that the scan
    /// must show is among them; the value of each is read like that of any register.
    public void readScanned(Request request, ReadPage page, SeenRows skipped) {
        List<Bytes> keys = page.rows().stream().map(VersionedRow::key).toList();
        PendingRegisterRead collected = new PendingRegisterRead(request, keys, page.continuation());
        collected.startNanos = state.nanos();
        collected.seen.putAll(skipped.events().counts());
        collected.coordinatorTime = skipped.coordinatorTime();
        if (keys.isEmpty()) finish(collected);
        else readNext(collected);
    }

    private void readNext(PendingRegisterRead collected) {
        int until = collected.started + collected.nextCount();
        List<Bytes> next = collected.keys.subList(collected.started, until);
        collected.started = until;
        Request request = collected.request;
        int holders = state.sizes.readQuorum(request.level(), request.replicaCount());
        next.forEach(key -> registers.read(key, collected, holders));
    }

    /// The value of one register was read; empty if it has none.
    void registerRead(
            PendingRegisterRead collected,
            Bytes key,
            Optional<RowVersion> version,
            ReplicaEvidence evidence) {
        collected.evidence = collected.found == 0 ? evidence : collected.evidence.merge(evidence);
        version.ifPresent(its -> collected.addVersion(key, its));
        if (++collected.found < collected.started || collected.failed) return;
        if (collected.isDone(state.nanos())) finish(collected);
        else readNext(collected);
    }

    /// A register could not be read in time.
    void registerFailed(PendingRegisterRead collected, String why) {
        if (!collected.failed)
            state.refuse(collected.request.id(), ErrorCode.NO_QUORUM, why + ". Retry");
        collected.failed = true;
    }

    /// Where the next request continues: a get at the first key that was not read, a scan after the
    /// last one that was.
    private Bytes continuationOf(PendingRegisterRead of, int covered) {
        return of.request.operation() instanceof Query.Get
                ? of.keys.get(covered)
                : state.descriptor.partitioning().routingKey(of.keys.get(covered - 1));
    }

    private void finish(PendingRegisterRead of) {
        int covered = of.trim();
        Bytes more = covered < of.keys.size() ? continuationOf(of, covered) : of.continuation;
        Position seen = new Position.SeenEvents(new VectorClock(of.seen));
        state.out.reply(
                of.request.id(),
                new Outcome.Done(
                        new Result.Rows(new ArrayList<>(of.rows.values()), more),
                        state.shard(),
                        new ReadPosition(seen, of.coordinatorTime),
                        of.newest,
                        of.evidence));
    }
}
