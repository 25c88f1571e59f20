package io.capstan.client;

import io.capstan.core.Bytes;
import io.capstan.core.id.TableId;
import io.capstan.core.request.Command;
import io.capstan.core.time.HybridTime;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Keeps the commands of a session on one row in the order in which they were submitted: a command
/// is sent once all earlier ones that name one of its keys are over. Commands on other rows do not
/// wait.
///
/// Two commands in flight at once could change places: through a retry, through another contact, or
/// because a quorum table gives a write its timestamp late. Then the older value would stay,
/// although both were acknowledged.
///
/// A command whose outcome is unknown may still be on its way to its shard. The next one on its row
/// waits until the shard will refuse the earlier one after it, for one of two reasons:
///
/// 1. The next one says that no answer to a number that low is awaited any more
///    ([io.capstan.core.request.RequestTag#lowestAwaited]).
/// 2. The earlier one has expired, and the next one's frame tells the nodes a time past its expiry
///    ([#expired]).
final class WriteOrder {
    private record RowKey(TableId table, Bytes key) {}

    /// By row the command whose turn it is, and those behind it.
    private final Map<RowKey, ArrayDeque<PendingRequest>> rows = new LinkedHashMap<>();

    /// Their numbers are not below the lowest in flight, and their deadlines have not passed.
    private final List<PendingRequest> unresolved = new ArrayList<>();

    private HybridTime expired = HybridTime.ZERO;
    private int blocked;

    /// How many commands wait for an earlier one.
    int blocked() {
        return blocked;
    }

    /// Whether a command with at most this ticket still has to write one of these rows.
    boolean isWriting(List<TableId> tables, List<Bytes> keys, long lastTicket) {
        for (TableId table : tables)
            for (Bytes key : keys) {
                ArrayDeque<PendingRequest> queue = rows.get(new RowKey(table, key));
                if (queue != null && queue.getFirst().ticket <= lastTicket) return true;
            }
        return false;
    }

    boolean isEmpty() {
        return rows.isEmpty();
    }

    /// Takes the request in; says whether it may be sent now. One that may not is given out by
    /// [#end] or [#release] later, unless it ends before.
    boolean start(PendingRequest pending) {
        for (RowKey row : rows(pending)) {
            ArrayDeque<PendingRequest> queue =
                    rows.computeIfAbsent(row, unused -> new ArrayDeque<>(1));
            if (!queue.isEmpty()) pending.rowsToWaitFor++;
            queue.addLast(pending);
        }
        if (pending.rowsToWaitFor > 0) blocked++;
        return pending.rowsToWaitFor == 0;
    }

    /// The request is over; gives those that may be sent now. `isUnknown`: it can still take
    /// effect, so that those behind it have to wait for [#release].
    List<PendingRequest> end(PendingRequest pending, boolean isUnknown) {
        if (pending.rowsToWaitFor > 0) blocked--;
        if (!isUnknown) return leave(pending);
        if (pending.operation() instanceof Command) unresolved.add(pending);
        return List.of();
    }

    /// Gives those that may be sent now because what was unknown before them can no longer take
    /// effect. `lowest`: no number below it is awaited by what is sent from now on.
    List<PendingRequest> release(long lowest, long now) {
        if (unresolved.isEmpty()) return List.of();
        List<PendingRequest> ready = new ArrayList<>();
        for (PendingRequest pending : List.copyOf(unresolved)) {
            boolean isForgotten = pending.number < lowest;
            if (!isForgotten && now < pending.deadlineNanos) continue;
            if (!isForgotten) expired = HybridTime.max(expired, pending.expiry());
            unresolved.remove(pending);
            ready.addAll(leave(pending));
        }
        return ready;
    }

    /// The latest expiry of an unknown command that another one may have been sent after: the nodes
    /// must know that this time is over.
    HybridTime expired() {
        return expired;
    }

    /// When [#release] must be called at the latest; `Long.MAX_VALUE`: no need.
    long nextNanos() {
        long next = Long.MAX_VALUE;
        for (PendingRequest pending : unresolved) next = Math.min(next, pending.deadlineNanos);
        return next;
    }

    private List<PendingRequest> leave(PendingRequest pending) {
        List<PendingRequest> ready = new ArrayList<>();
        for (RowKey row : rows(pending)) {
            ArrayDeque<PendingRequest> queue = rows.getOrDefault(row, new ArrayDeque<>(0));
            boolean hadItsTurn = pending.equals(queue.peekFirst());
            queue.remove(pending);
            PendingRequest next = queue.peekFirst();
            if (next == null) rows.remove(row);
            if (next == null || !hadItsTurn || --next.rowsToWaitFor > 0) continue;
            blocked--;
            ready.add(next);
        }
        return ready;
    }

    /// The rows that a command names, each once; none for anything else. An evaluated write is a
    /// block of a load, which writes each row once.
    private static List<RowKey> rows(PendingRequest pending) {
        if (pending.orderedIn.isEmpty()
                || !(pending.operation() instanceof Command command)
                || command instanceof Command.EvaluatedWrite) return List.of();
        List<Bytes> keys = command.keys();
        List<TableId> tables = pending.orderedIn;
        if (keys.size() == 1 && tables.size() == 1)
            return List.of(new RowKey(tables.getFirst(), keys.getFirst()));
        return keys.stream()
                .distinct()
                .flatMap(key -> tables.stream().map(table -> new RowKey(table, key)))
                .toList();
    }
}
