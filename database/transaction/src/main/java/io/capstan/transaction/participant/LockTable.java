package io.capstan.transaction.participant;

import io.capstan.core.Bytes;
import io.capstan.core.Invariant;
import io.capstan.core.shard.KeyRange;
import io.capstan.core.transaction.TransactionId;
import io.capstan.core.transaction.TransactionLimits;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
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
/// 3. A transaction passes the queue only where it would wait for ever: as a holder that asks for
///    stronger access, or because it has found a deadlock. One that only keeps the row also passes
///    the waiters that it cannot hold up, and all if it would not wait.
/// 4. The first in a queue cannot be granted the lock yet. So a lock without holders has no queue,
///    and is removed.
final class LockTable {
    static final Bytes WHOLE_SHARD = Bytes.EMPTY;

    enum Access {
        READ,
        WRITE_SOME,
        WRITE,

        /// The row may change, but must stay.
        KEEP,

        /// Like [#WRITE], and the row may go.
        REMOVE;

        Access and(@Nullable Access other) {
            if (other == null || other == this || other == KEEP) return this;
            if (this == KEEP) return other;
            return this == REMOVE || other == REMOVE ? REMOVE : WRITE;
        }

        boolean isCompatibleWith(Access other) {
            if (this == REMOVE || other == REMOVE) return false;
            return this == KEEP || other == KEEP || (this == other && this != WRITE);
        }
    }

    private record Waiter(TransactionId transaction, Bytes key, Access access) {}

    private static final class RowLock {
        final NavigableMap<TransactionId, Access> holders = new TreeMap<>();
        final ArrayDeque<Waiter> queue = new ArrayDeque<>(0);

        /// All holders with more than [Access#KEEP] have the same access, so the first decides.
        /// Every writer of a shard holds [#WHOLE_SHARD].
        boolean admits(TransactionId transaction, Access access) {
            Access combined = access.and(holders.get(transaction));
            for (Map.Entry<TransactionId, Access> holder : holders.entrySet()) {
                if (holder.getKey().equals(transaction)) continue;
                if (!combined.isCompatibleWith(holder.getValue())) return false;
                if (holder.getValue() != Access.KEEP || combined == Access.KEEP) return true;
            }
            return true;
        }

        boolean awaitsRemoval() {
            return queue.stream().anyMatch(each -> each.access() == Access.REMOVE);
        }

        /// Compatible holders have the same access or [Access#KEEP], so it checks only one other.
        boolean isCompatible(TransactionId holder) {
            if (holders.size() == 1) return true;
            TransactionId other =
                    holders.firstKey().equals(holder) ? holders.lastKey() : holders.firstKey();
            return Objects.requireNonNull(holders.get(holder))
                    .isCompatibleWith(Objects.requireNonNull(holders.get(other)));
        }
    }

    private final Map<Bytes, RowLock> locks = new LinkedHashMap<>();
    private final Map<TransactionId, List<Bytes>> held = new LinkedHashMap<>();
    private final Map<TransactionId, Waiter> waiters = new LinkedHashMap<>();
    private final ArrayDeque<TransactionId> granted = new ArrayDeque<>();

    int size() {
        return locks.size();
    }

    /// In ascending order.
    List<Bytes> lockedKeysIn(KeyRange keys) {
        return locks.keySet().stream()
                .filter(key -> !key.isEmpty() && keys.contains(key))
                .sorted()
                .toList();
    }

    /// Whether the transaction has this access, or would get it without waiting.
    boolean isAvailable(TransactionId transaction, Bytes key, Access access) {
        RowLock lock = locks.get(key);
        return lock == null
                || ((lock.queue.isEmpty()
                                || lock.holders.containsKey(transaction)
                                || (access == Access.KEEP && !lock.awaitsRemoval()))
                        && lock.admits(transaction, access));
    }

    boolean holds(TransactionId transaction, Bytes key, Access access) {
        RowLock lock = locks.get(key);
        Access has = lock == null ? null : lock.holders.get(transaction);
        return access.and(has) == has;
    }

    Access accessOf(TransactionId holder, Bytes key) {
        return Objects.requireNonNull(Objects.requireNonNull(locks.get(key)).holders.get(holder));
    }

    /// Grants the lock that the transaction waits for, if its holders allow that.
    void passQueue(TransactionId transaction) {
        Waiter waiter = waiters.get(transaction);
        if (waiter == null) return;
        RowLock lock = Objects.requireNonNull(locks.get(waiter.key()));
        if (!lock.admits(transaction, waiter.access())) return;
        lock.queue.remove(waiter);
        lock.queue.addFirst(waiter);
        advanceQueue(waiter.key(), lock);
    }

    boolean tryLock(TransactionId transaction, Bytes key, Access access) {
        if (!isAvailable(transaction, key, access)) return false;
        grant(transaction, key, access);
        return true;
    }

    /// The same, whoever is waiting.
    boolean tryLockPastQueue(TransactionId transaction, Bytes key, Access access) {
        RowLock lock = locks.get(key);
        if (lock != null && !lock.admits(transaction, access)) return false;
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
        for (Bytes key : keysOf(transaction)) release(transaction, key);
        held.remove(transaction);
    }

    /// Releases those of the keys that the transaction holds.
    void release(TransactionId transaction, Set<Bytes> keys) {
        List<Bytes> kept = new ArrayList<>();
        for (Bytes key : List.copyOf(keysOf(transaction))) {
            if (keys.contains(key)) release(transaction, key);
            else kept.add(key);
        }
        if (kept.isEmpty()) held.remove(transaction);
        else held.put(transaction, kept);
    }

    /// Does nothing unless the transaction holds at least this access.
    void weaken(TransactionId transaction, Bytes key, Access access) {
        if (key.equals(WHOLE_SHARD) || !holds(transaction, key, access)) return;
        RowLock lock = Objects.requireNonNull(locks.get(key));
        lock.holders.put(transaction, access);
        advanceQueue(key, lock);
    }

    private void release(TransactionId transaction, Bytes key) {
        RowLock lock = Objects.requireNonNull(locks.get(key));
        Invariant.check(
                lock.holders.remove(transaction) != null, "%s does not hold %s", transaction, key);
        advanceQueue(key, lock);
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

    /// The holders of a lock but for this transaction, the oldest first. Those that only keep the
    /// row are left out if they are in the way of no waiter.
    List<TransactionId> otherHolders(TransactionId transaction, Bytes key) {
        RowLock lock = locks.get(key);
        if (lock == null) return List.of();
        boolean awaitsRemoval = lock.awaitsRemoval();
        return lock.holders.keySet().stream()
                .filter(holder -> awaitsRemoval || lock.holders.get(holder) != Access.KEEP)
                .filter(holder -> !holder.equals(transaction))
                .limit(TransactionLimits.MAX_BLOCKERS)
                .toList();
    }

    void leaveQueue(TransactionId transaction) {
        Waiter waiter = waiters.remove(transaction);
        if (waiter == null) return;
        RowLock lock = Objects.requireNonNull(locks.get(waiter.key()));
        Invariant.check(lock.queue.remove(waiter), "%s is not in its queue", waiter);
        advanceQueue(waiter.key(), lock);
    }

    private void advanceQueue(Bytes key, RowLock lock) {
        for (Waiter next = lock.queue.peek();
                next != null && lock.admits(next.transaction(), next.access());
                next = lock.queue.peek()) {
            lock.queue.remove();
            Invariant.check(
                    next.equals(waiters.remove(next.transaction())),
                    "%s also waits elsewhere",
                    next);
            grant(next.transaction(), key, next.access());
            granted.add(next.transaction());
        }
        if (!lock.holders.isEmpty()) return;
        Invariant.check(lock.queue.isEmpty(), "nobody holds %s, but it has a queue", key);
        locks.remove(key);
    }

    /// The lock must admit the transaction.
    void grant(TransactionId transaction, Bytes key, Access access) {
        RowLock lock = locks.computeIfAbsent(key, _ -> new RowLock());
        Access before = lock.holders.get(transaction);
        lock.holders.put(transaction, access.and(before));
        if (before == null) held.computeIfAbsent(transaction, _ -> new ArrayList<>()).add(key);
        Invariant.check(
                lock.isCompatible(transaction),
                "%s shares the lock on %s wrongly",
                transaction,
                key);
    }

    /// Checks that only `owners` hold or await locks, and that every grant has been polled. It
    /// takes time for each transaction, not for each lock.
    void checkInvariants(Set<TransactionId> owners) {
        Invariant.check(
                owners.containsAll(held.keySet()),
                "a holder of locks has no lease: %s",
                held.keySet());
        Invariant.check(
                owners.containsAll(waiters.keySet()),
                "a waiter has no lease: %s",
                waiters.keySet());
        Invariant.check(
                held.isEmpty() == locks.isEmpty(),
                "%d transactions hold %d locks",
                held.size(),
                locks.size());
        Invariant.check(granted.isEmpty(), "the waits of %s have ended unnoticed", granted);
    }
}
