package io.capstan.client.transaction;

import io.capstan.core.transaction.Attempt;
import io.capstan.core.transaction.TransactionId;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/// Transactions that one program runs side by side, such as those of a SQL session. While one of
/// them waits none can end, so for deadlock detection they all wait. Any thread may call it.
public final class WaitGroup {
    private final Set<TransactionLocks> members = new LinkedHashSet<>();
    private List<Attempt> blockers = List.of();

    synchronized void add(TransactionLocks member) {
        members.add(member);
    }

    synchronized void remove(TransactionLocks member) {
        if (members.remove(member) && !blockers.isEmpty()) member.groupChanged(this);
    }

    /// Whether one of the attempts is that of another member than `waiter`.
    synchronized boolean hasOtherAmong(List<Attempt> attempts, TransactionLocks waiter) {
        Set<TransactionId> ids = new TreeSet<>();
        for (Attempt attempt : attempts) ids.add(attempt.transaction());
        return members.stream()
                .anyMatch(member -> !member.equals(waiter) && ids.contains(member.id));
    }

    synchronized void waitsFor(List<Attempt> attempts) {
        if (attempts.equals(blockers)) return;
        blockers = attempts;
        for (TransactionLocks member : members) member.groupChanged(this);
    }

    synchronized List<Attempt> blockersOf(TransactionLocks member) {
        return members.contains(member) ? blockers : List.of();
    }
}
