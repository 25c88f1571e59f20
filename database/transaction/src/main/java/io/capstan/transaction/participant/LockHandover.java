package io.capstan.transaction.participant;

import io.capstan.core.Bytes;
import io.capstan.core.request.NodeOperation;
import io.capstan.core.request.Query;
import io.capstan.core.request.Request;
import io.capstan.core.request.TransactionQuery;
import io.capstan.core.transaction.HeldLocks;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/// Carries a shard's locks through a planned change of leader.
///
/// The old leader grants locks until it steps down, and then sends all of them to its successor.
/// From the moment it is asked to take over, the successor holds back whatever a lock could keep
/// out. If the locks do not arrive in time they are lost, as after a crash.
///
/// Invariant: only the locks of the term that made the offer are accepted, and only until the first
/// request passes. So a late or repeated message brings no lock back.
final class LockHandover {
    /// For the election and the first part, and then for each further part.
    private static final Duration MAX_WAIT = Duration.ofSeconds(2);

    /// How long the old leader tries to deliver all parts.
    private static final Duration MAX_DELIVERY = Duration.ofSeconds(5);

    private static final int MAX_PART_BYTES = 256 << 10;

    /// What a key counts besides its bytes: at most its length, attempt and mode.
    private static final int KEY_OVERHEAD_BYTES = 32;

    private enum Phase {
        IDLE,
        GIVING,
        RECEIVING
    }

    private final ParticipantContext context;
    private final LeaseClock clock = new LeaseClock();
    private final Set<Integer> receivedParts = new TreeSet<>();

    /// Limited by the replica's limits on open requests and on entries that are not applied.
    private final List<Runnable> postponed = new ArrayList<>();

    private Phase phase = Phase.IDLE;
    private long term = -1;
    private long endNanos;

    LockHandover(ParticipantContext context) {
        this.context = context;
    }

    void offered(long offerTerm, boolean isLeader) {
        // A transfer that has failed can be tried again in the same term.
        if (offerTerm < term) return;
        // A leader that still waits for locks has none to give.
        if (isReceiving() && isLeader) return;
        term = offerTerm;
        phase = isLeader ? Phase.GIVING : Phase.RECEIVING;
        receivedParts.clear();
        extendWait();
    }

    boolean isReceiving() {
        return phase == Phase.RECEIVING;
    }

    boolean holdsBack(Request request) {
        if (!isReceiving() || !dependsOnLocks(request.operation())) return false;
        postpone(() -> {
            if (context.isAwaited(request)) context.requestAgain(request);
        });
        return true;
    }

    private static boolean dependsOnLocks(NodeOperation operation) {
        if (operation instanceof TransactionQuery.Read read) return read.lock().isPresent();
        if (operation instanceof TransactionQuery)
            return !(operation instanceof TransactionQuery.HandOverLocks);
        return !(operation instanceof Query);
    }

    void postpone(Runnable step) {
        postponed.add(step);
    }

    void steppedDown(LockRequests locks) {
        if (phase == Phase.GIVING) {
            List<List<HeldLocks>> parts = divide(locks.held());
            for (int part = 0; part < parts.size(); part++)
                context.tellLeader(
                        new TransactionQuery.HandOverLocks(
                                term, part, parts.size(), parts.get(part)),
                        MAX_DELIVERY);
        }
        end();
    }

    /// There is a part even without locks, because the successor waits for it.
    private static List<List<HeldLocks>> divide(List<HeldLocks> all) {
        List<List<HeldLocks>> parts = new ArrayList<>();
        parts.add(new ArrayList<>());
        long bytes = 0;
        for (HeldLocks held : all) {
            List<Bytes> keys = held.keys();
            for (int from = 0, until = 0; from < keys.size(); from = until) {
                if (bytes >= MAX_PART_BYTES) {
                    parts.add(new ArrayList<>());
                    bytes = 0;
                }
                while (until < keys.size() && bytes < MAX_PART_BYTES)
                    bytes += keys.get(until++).length() + KEY_OVERHEAD_BYTES;
                parts.getLast()
                        .add(new HeldLocks(held.attempt(), held.mode(), keys.subList(from, until)));
            }
        }
        return parts;
    }

    void received(TransactionQuery.HandOverLocks part, LockRequests locks) {
        if (!isReceiving() || part.term() != term || !receivedParts.add(part.part())) return;
        part.locks().forEach(locks::adopt);
        if (receivedParts.size() == part.parts()) end();
        else extendWait();
    }

    void tick() {
        if (isReceiving() && nowNanos() >= endNanos) end();
    }

    private void extendWait() {
        endNanos = nowNanos() + MAX_WAIT.toNanos();
        context.requestTicks();
    }

    private long nowNanos() {
        return clock.nanosAt(context.now().monotonicNanos());
    }

    private void end() {
        phase = Phase.IDLE;
        List<Runnable> due = List.copyOf(postponed);
        postponed.clear();
        due.forEach(Runnable::run);
    }
}
