package io.capstan.sql.table.write;

import io.capstan.core.Invariant;
import io.capstan.core.shard.KeyRange;
import io.capstan.core.time.HybridTime;
import io.capstan.core.transaction.KeyRanges;
import io.capstan.sql.store.KvShards;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Divides one pass of an index build into [BuildTask]s. Each other node runs one at a time, on a
/// shard of which it has a replica. The session runs those that have failed, and so meets their
/// errors itself; it also runs those for which there is no node.
///
/// Invariants
/// 1. Each key is in [#remaining], or was covered by exactly one result that has been counted.
/// 2. No block of a task takes effect after [#writesEnd], nor any repair of a counted task.
final class BuildPass {
    /// The tasks that run at once have at most this share of the rows, which a failure can lose.
    private static final int SHARES = 10;

    private static final int MAX_TASK_ROWS = 1 << 20;

    /// Tasks are this many times smaller than the smallest distributed build, and no smaller.
    private static final int MIN_TASKS = 100;

    /// After a task that has taken longer, the next ones get half of its rows.
    private static final long SLOW_TASK_MICROS = 10_000_000;

    /// Tasks begin only in the first pieces, which bounds the gaps in [#remaining].
    private static final int MAX_OPEN_PIECES = 64;

    /// So long a node gets no task after one of its tasks has failed.
    private static final long REST_MICROS = 60_000_000;

    private static final long POLL_MILLIS = 10;
    private static final long MAX_PAUSE_MILLIS = 1_000;

    /// What is left of one shard.
    private static final class Piece {
        final List<String> holders;
        KeyRange keys;
        @Nullable Sent sent;
        boolean hasFailed;

        Piece(KeyRange keys, List<String> holders) {
            this.keys = keys;
            this.holders = holders;
        }
    }

    private record Sent(String node, BuildTask task, BuildNodes.Call call, long startMicros) {}

    private final DistributedBuild build;
    private final WriteContext context;
    private final BuildTask.Pass pass;
    private final List<Piece> pieces = new ArrayList<>();
    private final Map<String, Long> restsUntilMicros = new TreeMap<>();
    private final long expectedRows;
    private int mostRows = MAX_TASK_ROWS;
    private int width = 1;
    private boolean growsWithProgress;
    private long savedMicros;
    private long rows;
    private long entries;
    private HybridTime endedTasksEnd;
    private HybridTime grantedEnd = HybridTime.ZERO;

    /// For all keys of the pass.
    BuildPass(DistributedBuild build, BuildTask.Pass pass) {
        this(build, pass, build.keysOf(pass).all(), 0, HybridTime.ZERO);
    }

    /// Continues where another has stopped.
    BuildPass(
            DistributedBuild build,
            BuildTask.Pass pass,
            List<KeyRange> remaining,
            long rows,
            HybridTime writesEnd) {
        this.build = build;
        this.context = build.context();
        this.pass = pass;
        this.rows = rows;
        endedTasksEnd = writesEnd;
        expectedRows = build.expectedRows();
        for (KvShards.Shard shard : build.shards())
            for (KeyRange positions : build.keysOf(pass).within(shard.range()))
                for (KeyRange keys : KeyRanges.within(remaining, positions))
                    pieces.add(new Piece(keys, shard.nodes()));
        Invariant.check(
                remaining().equals(KeyRanges.union(remaining)), "a build would leave rows out");
    }

    /// The running tasks then have at most a tenth of the rows that the build has done so far,
    /// instead of a tenth of the pass. Small tasks cost more.
    void risksTenthOfProgress() {
        growsWithProgress = pass == BuildTask.Pass.FILL;
    }

    List<KeyRange> remaining() {
        return KeyRanges.union(pieces.stream().map(piece -> piece.keys).toList());
    }

    long rows() {
        return rows;
    }

    long entries() {
        return entries;
    }

    HybridTime writesEnd() {
        return HybridTime.max(endedTasksEnd, grantedEnd);
    }

    /// Returns whether the pass is complete. It begins no task after `endMicros`. `save` runs
    /// before any task begins, now and then during waits, and at the end.
    boolean run(Runnable save, long endMicros) {
        context.progress().beginPhase(pass.phase, expectedRows);
        context.progress().advance(rows);
        while (!pieces.isEmpty() && nowMicros() < endMicros) {
            HybridTime snapshot = build.newSnapshot();
            if (pass == BuildTask.Pass.FILL) grantedEnd = BuildTask.expiryOf(snapshot);
            save.run();
            savedMicros = nowMicros();
            Optional<Piece> own = dispatch(snapshot);
            if (own.isPresent()) runHere(own.get(), snapshot);
            while (!collect() && own.isEmpty()) pause(POLL_MILLIS, save);
        }
        while (open().stream().anyMatch(piece -> piece.sent != null))
            if (!collect()) pause(POLL_MILLIS, save);
        grantedEnd = HybridTime.ZERO;
        save.run();
        if (!pieces.isEmpty()) return false;
        awaitWritesEnd(save);
        return true;
    }

    private void pause(long millis, Runnable save) {
        context.sleep(millis);
        if (nowMicros() - savedMicros < BuildHeartbeat.INTERVAL_MICROS) return;
        save.run();
        savedMicros = nowMicros();
    }

    /// The clocks of other nodes may be ahead, and blocks of unanswered tasks may be on their way.
    /// A shard that has applied a write of a later time, or has answered for it, refuses these.
    private void awaitWritesEnd(Runnable save) {
        for (HybridTime now = build.newSnapshot();
                !now.isAfter(endedTasksEnd);
                now = build.newSnapshot())
            pause(Math.clamp(endedTasksEnd.millis() - now.millis(), 1, MAX_PAUSE_MILLIS), save);
    }

    private List<Piece> open() {
        return List.copyOf(pieces.subList(0, Math.min(pieces.size(), MAX_OPEN_PIECES)));
    }

    /// Gives the idle nodes work, and returns a piece for the session.
    private Optional<Piece> dispatch(HybridTime snapshot) {
        List<String> usable = new ArrayList<>(build.otherNodes());
        usable.removeIf(node -> nowMicros() < restsUntilMicros.getOrDefault(node, Long.MIN_VALUE));
        width = Math.max(width, Math.min(usable.size(), pieces.size()));
        List<String> idle = new ArrayList<>(usable);
        for (Piece piece : open()) if (piece.sent != null) idle.remove(piece.sent.node());
        Optional<Piece> own = Optional.empty();
        for (Piece piece : open()) {
            if (piece.sent != null) continue;
            if (piece.hasFailed || Collections.disjoint(piece.holders, usable)) {
                if (own.isEmpty()) own = Optional.of(piece);
                continue;
            }
            String node = piece.holders.stream().filter(idle::contains).findFirst().orElse(null);
            if (node == null) continue;
            idle.remove(node);
            BuildTask task = taskFor(piece, snapshot);
            piece.sent =
                    new Sent(
                            node,
                            task,
                            context.buildNodes().start(node, task.encode()),
                            nowMicros());
        }
        return own;
    }

    private BuildTask taskFor(Piece piece, HybridTime snapshot) {
        long known = growsWithProgress ? rows : Math.max(expectedRows, rows);
        // The session may run a task too.
        long share = known / (SHARES * (width + 1L));
        long least = context.distributedBuildRows() / MIN_TASKS;
        return build.task(
                pass, piece.keys, Math.clamp(Math.max(share, least), 1, mostRows), snapshot);
    }

    private void runHere(Piece piece, HybridTime snapshot) {
        long startMicros = nowMicros();
        BuildTask task = taskFor(piece, snapshot);
        count(piece, BuildWorker.run(context, task));
        adjustRows(task, startMicros);
    }

    /// Returns whether any call has ended.
    private boolean collect() {
        boolean hasAnyEnded = false;
        for (Piece piece : open()) {
            Sent sent = piece.sent;
            if (sent == null || !sent.call().hasEnded()) continue;
            hasAnyEnded = true;
            piece.sent = null;
            adjustRows(sent.task(), sent.startMicros());
            sent.call()
                    .answer()
                    .ifPresentOrElse(
                            answer -> count(piece, BuildTask.Result.decode(answer)),
                            () -> giveUp(piece, sent));
        }
        return hasAnyEnded;
    }

    private void giveUp(Piece piece, Sent sent) {
        piece.hasFailed = true;
        restsUntilMicros.put(sent.node(), nowMicros() + REST_MICROS);
        if (pass == BuildTask.Pass.FILL)
            endedTasksEnd =
                    HybridTime.max(endedTasksEnd, BuildTask.expiryOf(sent.task().snapshot()));
    }

    private void count(Piece piece, BuildTask.Result result) {
        rows += result.rows();
        entries += result.entries();
        endedTasksEnd = HybridTime.max(endedTasksEnd, result.end());
        context.progress().advance(result.rows());
        piece.hasFailed = false;
        if (result.next().isEmpty()) pieces.remove(piece);
        else piece.keys = new KeyRange(result.next(), piece.keys.until());
    }

    private void adjustRows(BuildTask ended, long startMicros) {
        long micros = nowMicros() - startMicros;
        if (micros > SLOW_TASK_MICROS) mostRows = Math.max(1, ended.maxRows() / 2);
        else if (micros < SLOW_TASK_MICROS / 4)
            mostRows = Math.clamp(2L * ended.maxRows(), mostRows, MAX_TASK_ROWS);
    }

    private long nowMicros() {
        return context.transaction().database().unixMicros();
    }
}
