package io.capstan.core.compat;

import io.capstan.core.format.Feature;
import io.capstan.core.id.ShardId;
import io.capstan.core.request.CommitRequest;
import io.capstan.core.request.NodeOperation;
import io.capstan.core.request.ReadWriteSet;
import io.capstan.core.request.Request;
import io.capstan.core.request.TransactionCommand;
import io.capstan.core.time.HybridTime;
import io.capstan.core.transaction.KeyRead;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;

/// Translates commits and their steps from and to the form of release 0.5, which has no fields.
/// There a read that needs its lock has a version that no row has. And the step that closes a shard
/// is known by having no rows and the system group as its decider.
///
/// A replica never translates what it stores: a prepared part has the form of its log entry.
public final class ReleasedSteps {
    private static final HybridTime NEEDS_LOCK = HybridTime.MAX;

    private ReleasedSteps() {}

    /// The request as all nodes of a cluster at this version can read it, also from a log.
    public static Request toSend(Request request, long version) {
        if (version >= Feature.STORED_FIELDS.since()) return request;
        boolean hasFields =
                request.operation() instanceof CommitRequest commit
                        ? commit.hasFields()
                        : request.operation() instanceof TransactionCommand step
                                && !step.fields().isEmpty();
        return hasFields ? withRows(request, ReleasedSteps::toReleased) : request;
    }

    /// The node's own form of a request of any release.
    static Request received(Request request) {
        NodeOperation operation = request.operation();
        if (operation instanceof CommitRequest commit)
            return needsLocks(commit) ? withRows(request, ReleasedSteps::toOwn) : request;
        if (!(operation instanceof TransactionCommand step)) return request;
        if (step instanceof TransactionCommand.Prepare part && isDrop(part.decider(), part.rows()))
            return request.withOperation(
                    TransactionCommand.Prepare.ofDrop(part.tag(), part.attempt()));
        // It is the only step that a client may send, and no client may put a field into a log.
        if (step instanceof TransactionCommand.Abort abort && request.origin().isClient())
            return request.withOperation(
                    new TransactionCommand.Abort(abort.tag(), abort.attempt(), abort.reason()));
        return needsLocks(step.rows()) ? withRows(request, ReleasedSteps::toOwn) : request;
    }

    /// Whether a step or a prepared part with these is the released form of
    /// [TransactionCommand.Prepare#ofDrop].
    public static boolean isDrop(ShardId decider, ReadWriteSet rows) {
        return decider.equals(ShardId.SYSTEM) && rows.equals(ReadWriteSet.EMPTY);
    }

    /// The version that the row must have, for a read in a log entry of any release.
    public static HybridTime expectedBy(KeyRead read) {
        return needsLock(read) ? HybridTime.ZERO : read.version();
    }

    private static boolean needsLock(KeyRead read) {
        return read.version().equals(NEEDS_LOCK);
    }

    private static boolean needsLocks(ReadWriteSet rows) {
        for (KeyRead read : rows.keyReads()) if (needsLock(read)) return true;
        return false;
    }

    private static boolean needsLocks(CommitRequest commit) {
        for (CommitRequest.TablePart each : commit.tables())
            if (needsLocks(each.rows())) return true;
        return false;
    }

    private static ReadWriteSet toOwn(ReadWriteSet rows) {
        var own = new ReadWriteSet.Builder();
        for (KeyRead read : rows.keyReads())
            own.add(new KeyRead(read.key(), expectedBy(read)), needsLock(read));
        rows.pageReads().forEach(own::add);
        rows.writes().forEach(own::add);
        return own.build();
    }

    private static ReadWriteSet toReleased(ReadWriteSet rows) {
        List<KeyRead> reads = new ArrayList<>(rows.keyReads());
        rows.neededLocks().stream()
                .filter(place -> place < reads.size())
                .forEach(
                        place -> reads.set(place, new KeyRead(reads.get(place).key(), NEEDS_LOCK)));
        return new ReadWriteSet(reads, rows.pageReads(), rows.writes());
    }

    private static Request withRows(Request request, UnaryOperator<ReadWriteSet> change) {
        if (request.operation() instanceof TransactionCommand step)
            return request.withOperation(withRows(step, change.apply(step.rows())));
        var commit = (CommitRequest) request.operation();
        return request.withOperation(
                commit.withTables(
                        commit.tables().stream()
                                .map(each ->
                                        new CommitRequest.TablePart(
                                                each.table(), change.apply(each.rows())))
                                .toList()));
    }

    private static TransactionCommand withRows(TransactionCommand command, ReadWriteSet rows) {
        return switch (command) {
            case TransactionCommand.Prepare step ->
                    new TransactionCommand.Prepare(
                            step.tag(),
                            step.attempt(),
                            step.part(),
                            step.decider(),
                            rows,
                            step.batch(),
                            step.voteRequest());
            case TransactionCommand.Stage step ->
                    new TransactionCommand.Stage(
                            step.tag(), step.attempt(), step.decider(), rows, step.staging());
            case TransactionCommand.Commit step ->
                    new TransactionCommand.Commit(
                            step.tag(),
                            step.attempt(),
                            rows,
                            step.participants(),
                            step.after(),
                            step.batch(),
                            step.clearsUntil(),
                            step.briefOutcome());
            case TransactionCommand.Abort step -> step;
            case TransactionCommand.Finish step -> step;
            case TransactionCommand.Complete step -> step;
            case TransactionCommand.Elect step -> step;
            case TransactionCommand.PreDecide step -> step;
        };
    }
}
