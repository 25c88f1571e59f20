package io.capstan.sql.activity;

import io.capstan.sql.activity.LockGroup.Status;
import io.capstan.sql.table.transaction.TableLocks;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/// Works out from the reports of all sessions who waits for whom.
///
/// As in PostgreSQL, a session is blocked by those that hold a conflicting lock, and by those that
/// began to wait for one earlier. For example, A holds a row, then B and then C ask for it: A
/// blocks B, and both block C.
public final class LockConflicts {
    private record Request(SessionReport session, LockGroup group) {}

    private final Map<Integer, SortedSet<Integer>> blockers = new TreeMap<>();
    private final Map<Integer, Set<Long>> blockedAt = new TreeMap<>();
    private final Set<Long> contended = new TreeSet<>();

    public LockConflicts(List<SessionReport> sessions) {
        Map<Long, List<Request>> requests = new LinkedHashMap<>();
        for (SessionReport session : sessions)
            for (LockGroup group : session.locks())
                if (group.status() == Status.AWAITED) addRequests(requests, session, group);
        if (requests.isEmpty()) return;
        for (SessionReport waiter : sessions) addHoldersOfTable(waiter, sessions);
        for (SessionReport session : sessions)
            for (LockGroup group : session.locks())
                group.keys()
                        .forEach(key -> {
                            for (Request request : requests.getOrDefault(key, List.of()))
                                if (blocks(session, group, request)) add(session, request, key);
                        });
    }

    private static void addRequests(
            Map<Long, List<Request>> requests, SessionReport session, LockGroup group) {
        var request = new Request(session, group);
        group.keys()
                .forEach(key -> requests.computeIfAbsent(key, _ -> new ArrayList<>()).add(request));
    }

    /// A table lock takes its keys one by one, so these show only the first of its blockers.
    private void addHoldersOfTable(SessionReport waiter, List<SessionReport> sessions) {
        for (TableLocks.Entry wanted : waiter.tableLocks()) {
            if (wanted.granted()) continue;
            for (SessionReport other : sessions) {
                if (other.processId() != waiter.processId()
                        && other.database().equals(waiter.database())
                        && other.tableLocks().stream().anyMatch(held -> excludes(held, wanted)))
                    addBlocker(waiter.processId(), other);
            }
        }
    }

    private static boolean excludes(TableLocks.Entry held, TableLocks.Entry wanted) {
        return held.granted()
                && held.oid() == wanted.oid()
                && held.mode().conflictsWith(wanted.mode());
    }

    private void addBlocker(int waiter, SessionReport blocker) {
        blockers.computeIfAbsent(waiter, _ -> new TreeSet<>()).add(blocker.processId());
    }

    private static boolean blocks(SessionReport other, LockGroup its, Request request) {
        SessionReport waiter = request.session();
        if (other.processId() == waiter.processId()) return false;
        if (!its.exclusive() && !request.group().exclusive()) return false;
        if (its.status() == Status.HELD) return true;
        // A commit asks for all that it writes, though it holds most of that already.
        return other.waitsFor() != SessionReport.Wait.COMMIT
                && waiter.waitsFor() != SessionReport.Wait.COMMIT
                && other.waitStartMicros() < waiter.waitStartMicros();
    }

    private void add(SessionReport blocker, Request request, long key) {
        int waiter = request.session().processId();
        addBlocker(waiter, blocker);
        blockedAt.computeIfAbsent(waiter, _ -> new TreeSet<>()).add(key);
        contended.add(key);
    }

    public List<Integer> blockersOf(int processId) {
        return blockers.containsKey(processId) ? List.copyOf(blockers.get(processId)) : List.of();
    }

    public boolean isBlockedAt(int processId, long keyHash) {
        return blockedAt.containsKey(processId) && blockedAt.get(processId).contains(keyHash);
    }

    /// Whether any session is blocked at this key.
    public boolean isContended(long keyHash) {
        return contended.contains(keyHash);
    }
}
