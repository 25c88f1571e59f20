package io.capstan.transaction.participant;

import io.capstan.core.Bytes;
import io.capstan.core.transaction.TransactionId;
import io.capstan.core.transaction.TransactionLimits;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The locks of one shard, each with a first-come, first-served queue.
///
/// The key [#WHOLE_SHARD] locks all rows against writers: a scan takes it for reading, and whoever
/// locks a row for writing first takes it with [Access#WRITE_SOME].
///
/// Invariants
/// 1. The holders of a lock are compatible with each other.
/// 2. A transaction waits in at most one queue.
/// 3. Only a holder passes the queue, when it asks for stronger access. Behind a transaction that
///    waits for it, it would wait for ever.
final class LockTable {
    static final Bytes WHOLE_SHARD = Bytes.EMPTY;

    enum Access {
        READ,
        WRITE_SOME,
        WRITE;

        Access and(@Nullable Access other) {
            return other == null || other == this ? this : WRITE;
        }

        boolean isCompatibleWith(Access other) {
            return this == other && this != WRITE;
        }
    }

    private record Waiter(TransactionId transaction, Bytes key, Access access) {}

    private static final class RowLock {
        final Map<TransactionId, Access> holders = new TreeMap<>();
        final ArrayDeque<Waiter> queue = new ArrayDeque<>(0);

        boolean admits(TransactionId transaction, Access access) {
            Access combined = access.and(holders.get(transaction));
            for (Map.Entry<TransactionId, Access> holder : holders.entrySet())
                if (!combined.isCompatibleWith(holder.getValue())
                        && !holder.getKey().equals(transaction)) return false;
            return true;
        }
    }

    private final Map<Bytes, RowLock> locks = new LinkedHashMap<>();
    private final Map<TransactionId, List<Bytes>> held = new LinkedHashMap<>();
    private final Map<TransactionId, Waiter> waiters = new LinkedHashMap<>();
    private final ArrayDeque<TransactionId> granted = new ArrayDeque<>();

    int size() {
        return locks.size();
    }

    /// Whether the transaction has this access, or would get it without waiting.
    boolean isAvailable(TransactionId transaction, Bytes key, Access access) {
        RowLock lock = locks.get(key);
        return lock == null
                || ((lock.queue.isEmpty() || lock.holders.containsKey(transaction))
                        && lock.admits(transaction, access));
    }

    boolean holds(TransactionId transaction, Bytes key, Access access) {
        RowLock lock = locks.get(key);
        Access has = lock == null ? null : lock.holders.get(transaction);
        return access.and(has) == has;
    }

    boolean tryLock(TransactionId transaction, Bytes key, Access access) {
        if (!isAvailable(transaction, key, access)) return false;
        grant(transaction, key, access);
        return true;
    }

    /// Queues the transaction for a lock that is not available; it keeps a place that it has.
    void enqueue(TransactionId transaction, Bytes key, Access access) {
        Waiter waiter = new Waiter(transaction, key, access);
        if (waiter.equals(waiters.get(transaction))) return;
        leaveQueue(transaction);
        waiters.put(transaction, waiter);
        RowLock lock = locks.computeIfAbsent(key, _ -> new RowLock());
        if (lock.holders.containsKey(transaction)) lock.queue.addFirst(waiter);
        else lock.queue.addLast(waiter);
        advanceQueue(key, lock);
    }

    void releaseAll(TransactionId transaction) {
        leaveQueue(transaction);
        for (Bytes key : keysOf(transaction)) {
            RowLock lock = Objects.requireNonNull(locks.get(key));
            lock.holders.remove(transaction);
            advanceQueue(key, lock);
        }
        held.remove(transaction);
    }

    /// The next transaction whose wait has ended; null if there is none.
    @Nullable TransactionId pollGranted() {
        return granted.poll();
    }

    List<Bytes> keysOf(TransactionId transaction) {
        return held.getOrDefault(transaction, List.of());
    }

    Optional<Bytes> awaitedKey(TransactionId transaction) {
        return Optional.ofNullable(waiters.get(transaction)).map(Waiter::key);
    }

    /// The holders of a lock but for this transaction, the oldest first.
    List<TransactionId> otherHolders(TransactionId transaction, Bytes key) {
        RowLock lock = locks.get(key);
        if (lock == null) return List.of();
        return lock.holders.keySet().stream()
                .filter(holder -> !holder.equals(transaction))
                .limit(TransactionLimits.MAX_BLOCKERS)
                .toList();
    }

    private void leaveQueue(TransactionId transaction) {
        Waiter waiter = waiters.remove(transaction);
        if (waiter == null) return;
        RowLock lock = Objects.requireNonNull(locks.get(waiter.key()));
        lock.queue.remove(waiter);
        advanceQueue(waiter.key(), lock);
    }

    private void advanceQueue(Bytes key, RowLock lock) {
        for (Waiter next = lock.queue.peek();
                next != null && lock.admits(next.transaction(), next.access());
                next = lock.queue.peek()) {
            lock.queue.remove();
            waiters.remove(next.transaction());
            grant(next.transaction(), key, next.access());
            granted.add(next.transaction());
        }
        if (lock.holders.isEmpty()) locks.remove(key);
    }

    private void grant(TransactionId transaction, Bytes key, Access access) {
        RowLock lock = locks.computeIfAbsent(key, _ -> new RowLock());
        Access before = lock.holders.get(transaction);
        lock.holders.put(transaction, access.and(before));
        if (before == null) held.computeIfAbsent(transaction, _ -> new ArrayList<>()).add(key);
    }
}
