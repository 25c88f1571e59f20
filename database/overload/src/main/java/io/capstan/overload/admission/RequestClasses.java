package io.capstan.overload.admission;

import io.capstan.core.id.TableId;
import io.capstan.core.request.AdminOperation;
import io.capstan.core.request.Command;
import io.capstan.core.request.CommitRequest;
import io.capstan.core.request.FeedPoll;
import io.capstan.core.request.FeedSpan;
import io.capstan.core.request.Mutation;
import io.capstan.core.request.NodeOperation;
import io.capstan.core.request.PackedPuts;
import io.capstan.core.request.ProgramCall;
import io.capstan.core.request.Query;
import io.capstan.core.request.ReadWriteSet;
import io.capstan.core.request.Request;
import io.capstan.core.request.ServiceCall;
import io.capstan.core.request.TransactionQuery;
import io.capstan.core.time.HybridTime;
import io.capstan.overload.WorkClass;

/// Derives from a request how admission treats it.
final class RequestClasses {
    /// The memory of a waiting request, besides its keys and values.
    private static final int OVERHEAD_BYTES = 512;

    /// A feed that is further behind is catching up.
    private static final long CATCH_UP_LAG_MILLIS = 5_000;

    private RequestClasses() {}

    /// A transaction has begun once it knows a time: its first read has given it one.
    static WorkClass of(Request request, boolean isBackground) {
        NodeOperation operation = request.operation();
        if (request.table().equals(TableId.SYSTEM) || isEssential(operation))
            return WorkClass.ESSENTIAL;
        if (isBackground || operation instanceof Query.Digest || catchesUp(request))
            return WorkClass.BACKGROUND;
        return operation instanceof TransactionQuery.Read read
                        && !read.time().time().equals(HybridTime.ZERO)
                ? WorkClass.CONTINUING
                : WorkClass.INTERACTIVE;
    }

    private static boolean catchesUp(Request request) {
        if (!(request.operation() instanceof FeedPoll poll)) return false;
        FeedSpan next = poll.spans().getFirst();
        long lagMillis = request.tag().startTime().millis() - next.time().millis();
        return next.needsScan()
                || (!next.time().equals(HybridTime.ZERO)
                        && lagMillis > poll.waitMillis() + CATCH_UP_LAG_MILLIS);
    }

    /// A commit is new work only if nothing of its transaction has been admitted before. All other
    /// steps but reads renew or release locks, abort, or ask for an outcome.
    private static boolean isEssential(NodeOperation operation) {
        if (operation instanceof CommitRequest commit)
            return commit.part() > 0 || !commit.after().equals(HybridTime.ZERO);
        return operation instanceof AdminOperation
                || operation instanceof ServiceCall
                || (operation.isTransactional() && !(operation instanceof TransactionQuery.Read));
    }

    /// Whether the time until its answer says something about load. That of a request for a lock,
    /// or of a long poll, does not.
    static boolean isMeasured(NodeOperation operation) {
        if (operation instanceof TransactionQuery.Read read) return read.lock().isEmpty();
        return operation instanceof Query.Get
                || (operation instanceof Query.Program && !operation.isLongPoll())
                || operation instanceof Query.Scan
                || operation instanceof Query.Slice
                || operation instanceof CommitRequest
                || (operation instanceof Command && !operation.isTransactional());
    }

    /// The reads of transactions count as writes, so that slow commits hold back new transactions.
    static LaneKind kindOf(NodeOperation operation) {
        return operation instanceof Query && !operation.isTransactional()
                ? LaneKind.READS
                : LaneKind.WRITES;
    }

    static long bytes(NodeOperation operation) {
        return OVERHEAD_BYTES + writtenBytes(operation);
    }

    /// A commit never waits once its transaction has begun, so its locks wait in its place.
    static boolean leadsToWrites(NodeOperation operation) {
        return operation instanceof TransactionQuery.Read read
                ? read.lock().isPresent()
                : operation instanceof Command || operation instanceof CommitRequest;
    }

    static long writtenBytes(NodeOperation operation) {
        long bytes = ProgramCall.bytesOf(operation);
        if (operation instanceof CommitRequest commit) bytes += commit.bytes();
        if (!(operation instanceof Command command)) return bytes;
        if (command.writes() instanceof PackedPuts packed) return packed.bytes();
        for (Mutation write : command.writes()) bytes += ReadWriteSet.bytes(write);
        return bytes;
    }
}
