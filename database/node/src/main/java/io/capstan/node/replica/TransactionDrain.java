package io.capstan.node.replica;

import io.capstan.core.Bytes;
import io.capstan.core.request.NodeOperation;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Request;
import io.capstan.core.request.TransactionCommand;
import io.capstan.core.request.TransactionQuery;
import io.capstan.core.shard.Partitioning;
import io.capstan.core.transaction.Attempt;
import io.capstan.core.transaction.LockRequest;
import io.capstan.core.transaction.TransactionId;
import io.capstan.storage.shard.PreparedParts;
import io.capstan.transaction.participant.ParticipantContext;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Lets a leader reach a moment at which no transaction is prepared in its shard, and none has a
/// lock on the rows that leave it. Prepared parts name their shard, and locks are only in this
/// leader's memory, so neither could follow the rows.
///
/// Transactions that have a lock or a part here go on. Those that ask for their first one are held
/// back. Plain writes, reads and commits within the shard pass.
///
/// Invariants
/// 1. No request is held back for longer than [#MAX_HOLD_NANOS]; then the drain fails.
/// 2. While a transaction that made a drain fail is still there, nothing is held back again.
final class TransactionDrain {
    /// Routers repeat a request after a second, which makes its outcome uncertain.
    private static final long MAX_HOLD_NANOS = 500_000_000L;

    private record Drain(
            Request request,
            Bytes firstLeavingKey,
            Runnable whenDrained,
            Function<String, NodeOutcome> refusal,
            long endNanos) {}

    private final ReplicaSlot<?> slot;
    private final ParticipantContext context;

    /// [WaitingRequests] limits their number.
    private final List<Request> held = new ArrayList<>();

    private final SortedSet<TransactionId> stuck = new TreeSet<>();
    private @Nullable Drain running;

    TransactionDrain(ReplicaSlot<?> slot, ParticipantContext context) {
        this.slot = slot;
        this.context = context;
    }

    /// Runs `whenDrained`, or answers the request with the `refusal` for a reason.
    void start(
            Request request,
            Bytes firstLeavingKey,
            Runnable whenDrained,
            Function<String, NodeOutcome> refusal) {
        stuck.retainAll(blockers(firstLeavingKey));
        if (running != null || !stuck.isEmpty()) {
            context.answer(request, refusal.apply(waitsFor()));
            return;
        }
        long end = context.now().monotonicNanos() + MAX_HOLD_NANOS;
        running = new Drain(request, firstLeavingKey, whenDrained, refusal, end);
        if (tick()) context.requestTicks();
    }

    boolean holdsBack(Request request) {
        return running != null
                && attemptOf(request.operation()).filter(this::isNewHere).isPresent()
                && held.add(request);
    }

    boolean isRunning() {
        return running != null;
    }

    /// Returns whether the drain goes on.
    boolean tick() {
        Drain drain = running;
        if (drain == null) return false;
        SortedSet<TransactionId> blockers = blockers(drain.firstLeavingKey());
        if (blockers.isEmpty() && !isPrepareInLog()) {
            drain.whenDrained().run();
        } else if (context.now().monotonicNanos() >= drain.endNanos()) {
            stuck.addAll(blockers);
            context.answer(drain.request(), drain.refusal().apply(waitsFor()));
        } else {
            return true;
        }
        running = null;
        release();
        return false;
    }

    /// They follow the change into the log, and are checked against the new bounds.
    private void release() {
        for (Request request : held)
            if (context.isAwaited(request)) slot.participant().requested(request);
        held.clear();
    }

    private SortedSet<TransactionId> blockers(Bytes firstLeavingKey) {
        Partitioning partitioning = slot.store.descriptor().partitioning();
        SortedSet<TransactionId> blockers =
                new TreeSet<>(
                        slot.participant()
                                .lockOwners(key ->
                                        partitioning.routingKey(key).compareTo(firstLeavingKey)
                                                >= 0));
        for (Attempt attempt : prepared().attempts()) blockers.add(attempt.transaction());
        return blockers;
    }

    private boolean isPrepareInLog() {
        return slot.waiting.count(TransactionDrain::isPrepare)
                > held.stream().filter(TransactionDrain::isPrepare).count();
    }

    private static boolean isPrepare(Request request) {
        return request.operation() instanceof TransactionCommand.Prepare
                || request.operation() instanceof TransactionCommand.Stage;
    }

    private static Optional<Attempt> attemptOf(NodeOperation operation) {
        if (operation instanceof TransactionCommand.Prepare prepare)
            return Optional.of(prepare.attempt());
        if (operation instanceof TransactionCommand.Stage stage)
            return Optional.of(stage.attempt());
        return operation instanceof TransactionQuery.Read read
                ? read.lock().map(LockRequest::attempt)
                : Optional.empty();
    }

    private boolean isNewHere(Attempt attempt) {
        return !prepared().contains(attempt) && !slot.participant().hasLocks(attempt.transaction());
    }

    private PreparedParts prepared() {
        return slot.store.transactions().prepared();
    }

    private String waitsFor() {
        return stuck.isEmpty()
                ? "waits for its transactions to end"
                : "waits for transaction " + stuck.first() + " to end; see capstan txn list";
    }
}
