package io.capstan.node.replica;

import io.capstan.core.id.ReplicaId;
import io.capstan.core.id.ShardId;
import io.capstan.kernel.actor.ActorInput;
import io.capstan.kernel.actor.Message;
import io.capstan.kernel.actor.ResourcePressure.Level;
import io.capstan.kernel.log.LogRecord;
import io.capstan.node.actor.ActorOutbox;
import io.capstan.node.actor.ActorSlot;
import io.capstan.node.actor.TicketSequence;
import io.capstan.storage.log.FlushResult;
import io.capstan.storage.log.NodeLog;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;

/// Writes the records of a turn into the node's log, and releases what waited for them once they
/// are durable.
///
/// Invariant: nothing that waits for a ticket is released before the log is durable up to it.
public final class LogWriter {
    /// How often to try to get the log's disk reserve back while the disk is full.
    private static final long RESERVE_RETRY_NANOS = 500_000_000L;

    /// The tickets of one turn: all up to `lastTicket` are durable once the log is durable up to
    /// `logTicket`.
    private record PendingSync(
            long lastTicket,
            long logTicket,
            long startNanos,
            List<ActorSlot<?>> owners,
            List<HeldMessage<?>> heldMessages,
            List<RequestTracer.PendingEntry> tracedEntries) {}

    /// A message that waits for a ticket.
    public record HeldMessage<M extends Message>(
            ActorSlot<M> from, ActorOutbox.SendMessage<M> send) {}

    private final NodeLog log;
    private final TicketSequence tickets;
    private final RequestTracer traces;
    private final long stallNanos;
    private final ArrayDeque<PendingSync> pendingSyncs = new ArrayDeque<>();
    private final List<HeldMessage<?>> released = new ArrayList<>();
    private List<ActorSlot<?>> owners = new ArrayList<>();
    private long durable;
    private Level level = Level.NORMAL;
    private Level diskLevel = Level.NORMAL;
    private long reserveRetryNanos = Long.MIN_VALUE;

    public LogWriter(NodeLog log, TicketSequence tickets, RequestTracer traces, long stallNanos) {
        this.log = log;
        this.tickets = tickets;
        this.traces = traces;
        this.stallNanos = stallNanos;
    }

    public void append(ActorSlot<?> owner, LogRecord record) {
        log.append(owner.address.shard(), owner.address.replica(), record);
        notifyWhenDurable(owner);
    }

    /// Closes a replica for good.
    void close(ShardId shard, ReplicaId replica) {
        log.close(shard, replica);
    }

    /// Notifies the actor once everything for which it drew tickets in this turn is durable.
    public void notifyWhenDurable(ActorSlot<?> owner) {
        if (owners.isEmpty() || owners.getLast() != owner) owners.add(owner);
    }

    /// Writes the records appended in this turn and starts their sync. Returns false if the device
    /// failed.
    public boolean flush(long nowNanos) {
        if (!owners.isEmpty()) {
            pendingSyncs.add(
                    new PendingSync(
                            tickets.last(),
                            log.lastTicket(),
                            nowNanos,
                            owners,
                            new ArrayList<>(2),
                            traces.takeAppended()));
            owners = new ArrayList<>();
        }
        if (log.wantsFlush()) updateLevel(log.flush());
        release();
        return !log.hasFailed();
    }

    private void updateLevel(FlushResult flush) {
        boolean full = flush == FlushResult.FULL || flush == FlushResult.WRITTEN_INTO_RESERVE;
        if (full) level = Level.FULL;
        else if (level == Level.FULL && !log.isFull()) level = Level.NORMAL;
    }

    /// Holds a message until its ticket is durable. Returns false if it can be sent now.
    public <M extends Message> boolean holdUntilDurable(
            ActorSlot<M> from, ActorOutbox.SendMessage<M> send) {
        if (send.ticket() <= durable) return false;
        for (PendingSync mark : pendingSyncs) {
            if (mark.lastTicket >= send.ticket()) {
                mark.heldMessages.add(new HeldMessage<>(from, send));
                return true;
            }
        }
        return false;
    }

    public void synced(long ticket) {
        log.synced(ticket);
        release();
    }

    /// Whether a sync is under way that should complete soon.
    public boolean expectsSyncSoon() {
        return !pendingSyncs.isEmpty() && level == Level.NORMAL;
    }

    public void syncFailed(long ticket) {
        log.syncFailed(ticket);
    }

    private void release() {
        while (!pendingSyncs.isEmpty() && pendingSyncs.element().logTicket <= log.durableTicket()) {
            PendingSync done = pendingSyncs.remove();
            durable = done.lastTicket;
            released.addAll(done.heldMessages);
            traces.entriesDurable(done.tracedEntries);
            for (ActorSlot<?> owner : done.owners)
                owner.offer(new ActorInput.RecordsDurable<>(durable));
        }
    }

    /// Returns and clears the messages whose tickets are durable now, in order.
    public List<HeldMessage<?>> takeReleased() {
        if (released.isEmpty()) return List.of();
        List<HeldMessage<?>> taken = List.copyOf(released);
        released.clear();
        return taken;
    }

    /// The disk's current pressure level; stalled while a sync has been pending for too long.
    /// `unflushedBytes`: what the store has yet to write to the same device.
    public Level level(long nowNanos, long unflushedBytes) {
        Level space = log.spaceLevel(nowNanos, unflushedBytes);
        Level own = logLevel(nowNanos);
        diskLevel = own.compareTo(space) > 0 ? own : space;
        return diskLevel;
    }

    /// Whether the disk was full at the last check.
    public boolean isDiskFull() {
        return diskLevel.isFull();
    }

    private Level logLevel(long nowNanos) {
        if (level == Level.FULL) {
            if (nowNanos >= reserveRetryNanos) {
                reserveRetryNanos = nowNanos + RESERVE_RETRY_NANOS;
                if (!log.isFull() || log.retakeReserve()) level = Level.NORMAL;
            }
            return level;
        }
        boolean stalled =
                !pendingSyncs.isEmpty()
                        && pendingSyncs.element().startNanos + stallNanos <= nowNanos;
        level = stalled ? Level.STALLED : Level.NORMAL;
        return level;
    }

    /// How long the oldest sync has been under way; 0 if there is none.
    public long oldestSyncAgeNanos(long nowNanos) {
        return pendingSyncs.isEmpty() ? 0 : nowNanos - pendingSyncs.element().startNanos;
    }

    /// When [#level] can change without any event.
    public long nextStallNanos() {
        return pendingSyncs.isEmpty() || level != Level.NORMAL
                ? Long.MAX_VALUE
                : pendingSyncs.element().startNanos + stallNanos;
    }

    public NodeLog log() {
        return log;
    }
}
