package io.capstan.replication.paxos;

import io.capstan.core.request.Command;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.Mutation;
import io.capstan.core.request.NodeOperation;
import io.capstan.core.request.Query;
import io.capstan.core.request.Request;
import io.capstan.core.request.TransactionQuery;
import io.capstan.replication.log.Leader;
import java.util.ArrayDeque;
import java.util.function.Consumer;

/// Holds commands back at the leader while it may open no further slot for them.
///
/// - Until its first slot is committed. So a later leader never finds the commands of two ballots
///   side by side, such as a prepared transaction before a split that was checked without it.
/// - While [#MAX_OPEN_BYTES] are open.
///
/// Requests of transactions and administrators keep their place behind waiting commands. At most
/// `maxUncommittedEntries` requests wait, with writes of `maxUncommittedBytes`; further ones are
/// refused.
final class ProposalWindow {
    /// Bounds what a promise has to report, and what an acceptor may have to detach.
    private static final int MAX_OPEN_BYTES = 8 << 20;

    private final PaxosState state;
    private final Consumer<Request> next;
    private final ArrayDeque<Request> waiting = new ArrayDeque<>();
    private long waitingBytes;

    ProposalWindow(PaxosState state, Consumer<Request> next) {
        this.state = state;
        this.next = next;
    }

    void requested(Request request) {
        if (!mustWait(request.operation())) {
            next.accept(request);
        } else if (waiting.size() < state.options.maxUncommittedEntries()
                && waitingBytes < state.options.maxUncommittedBytes()) {
            state.mark(PaxosMark.COMMAND_HELD_BACK);
            waiting.add(request);
            waitingBytes += bytesOf(request);
        } else {
            state.refuse(
                    request.id(),
                    ErrorCode.OVERLOADED,
                    "shard "
                            + state.configurations.descriptor().shard()
                            + " has "
                            + waiting.size()
                            + " requests waiting for a quorum; retry later");
        }
    }

    boolean mustWait(NodeOperation operation) {
        if (waiting.isEmpty()) return operation instanceof Command && isClosed();
        return !(operation instanceof Query) || operation instanceof TransactionQuery;
    }

    private boolean isClosed() {
        return state.role instanceof Leader leader
                && (state.commit < leader.firstIndex || leader.uncommittedBytes >= MAX_OPEN_BYTES);
    }

    /// Passes on what may go on now. A replica that no longer leads redirects it.
    void release() {
        while (!waiting.isEmpty() && !isClosed()) {
            Request request = waiting.remove();
            waitingBytes -= bytesOf(request);
            next.accept(request);
        }
    }

    private static long bytesOf(Request request) {
        if (!(request.operation() instanceof Command command)) return 0;
        long bytes = 0;
        for (Mutation write : command.writes())
            bytes +=
                    write.key().length()
                            + (write instanceof Mutation.Put put ? put.value().length() : 0);
        return bytes;
    }
}
