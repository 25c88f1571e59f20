package io.capstan.sql.store;

import io.capstan.sql.store.KvTransaction.LockMode;
import io.capstan.sql.store.MemoryKvDatabase.Address;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The row locks of a [MemoryKvDatabase], with deadlock detection. Callers hold the monitor.
final class MemoryLocks {
    private static final long POLL_MILLIS = 2;
    private static final List<LockMode> STRENGTHS =
            List.of(
                    LockMode.KEY_SHARED,
                    LockMode.SHARED,
                    LockMode.EXCLUSIVE,
                    LockMode.KEY_EXCLUSIVE);

    private record Request(Address address, LockMode mode) {}

    private final Object monitor;
    private final Map<Address, Map<KvTransaction, LockMode>> holders = new LinkedHashMap<>();
    private final Map<KvTransaction, Request> waiting = new LinkedHashMap<>();

    MemoryLocks(Object monitor) {
        this.monitor = monitor;
    }

    /// Does not wait if `limit` is null.
    void acquire(KvTransaction owner, Address address, LockMode mode, @Nullable WaitLimit limit) {
        waiting.put(owner, new Request(address, mode));
        try {
            for (long waited = 0; !blockers(owner).isEmpty(); waited += POLL_MILLIS) {
                if (limit == null
                        || (limit.lockTimeoutMillis() > 0 && waited >= limit.lockTimeoutMillis())) {
                    throw new KvException(
                            KvException.Kind.LOCK_NOT_AVAILABLE,
                            "canceling statement due to lock timeout");
                }
                if (waitsForItself(owner))
                    throw new KvException(KvException.Kind.DEADLOCK, "deadlock detected");
                limit.check();
                monitor.wait(POLL_MILLIS);
            }
        } catch (InterruptedException _) {
            throw new KvException(KvException.Kind.CANCELLED, "interrupted");
        } finally {
            waiting.remove(owner);
        }
        holders.computeIfAbsent(address, _ -> new LinkedHashMap<>(2))
                .merge(
                        owner,
                        mode,
                        (held, asked) ->
                                STRENGTHS.indexOf(held) > STRENGTHS.indexOf(asked) ? held : asked);
    }

    boolean isFree(KvTransaction owner, Address address, LockMode mode) {
        waiting.put(owner, new Request(address, mode));
        boolean isFree = blockers(owner).isEmpty();
        waiting.remove(owner);
        return isFree;
    }

    /// Shared locks on all addresses, or on none.
    boolean tryShare(KvTransaction owner, List<Address> addresses) {
        try {
            for (Address address : addresses) acquire(owner, address, LockMode.SHARED, null);
            return true;
        } catch (KvException _) {
            addresses.forEach(address -> release(owner, address));
            return false;
        }
    }

    void release(KvTransaction owner, Address address) {
        Map<KvTransaction, LockMode> held = holders.get(address);
        if (held != null && held.remove(owner) != null && held.isEmpty()) holders.remove(address);
    }

    /// Null if the owner has no lock.
    @Nullable LockMode modeOf(KvTransaction owner, Address address) {
        return holders.getOrDefault(address, Map.of()).get(owner);
    }

    void weaken(KvTransaction owner, Address address, LockMode mode) {
        if (modeOf(owner, address) != null)
            Objects.requireNonNull(holders.get(address)).put(owner, mode);
    }

    void clear() {
        holders.clear();
    }

    boolean hasWaiters() {
        return waiting.keySet().stream().anyMatch(waiter -> !blockers(waiter).isEmpty());
    }

    private List<KvTransaction> blockers(KvTransaction waiter) {
        Request request = waiting.get(waiter);
        if (request == null) return List.of();
        List<KvTransaction> blockers = new ArrayList<>();
        holders.getOrDefault(request.address(), Map.of())
                .forEach((holder, mode) -> {
                    if (!holder.equals(waiter)
                            && STRENGTHS.indexOf(mode) + STRENGTHS.indexOf(request.mode()) > 2)
                        blockers.add(holder);
                });
        return blockers;
    }

    private boolean waitsForItself(KvTransaction waiter) {
        Set<Object> reached = new LinkedHashSet<>();
        Deque<KvTransaction> open = new ArrayDeque<>(blockers(waiter));
        while (!open.isEmpty()) {
            Object next = sessionOf(open.removeFirst());
            if (!reached.add(next)) continue;
            for (KvTransaction other : waiting.keySet())
                if (sessionOf(other).equals(next)) open.addAll(blockers(other));
        }
        return reached.contains(sessionOf(waiter));
    }

    private static Object sessionOf(KvTransaction transaction) {
        return ((MemoryTransaction) transaction).session();
    }
}
