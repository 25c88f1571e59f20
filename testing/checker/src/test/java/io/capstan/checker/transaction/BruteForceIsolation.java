package io.capstan.checker.transaction;

import io.capstan.checker.history.Value;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Decides the levels from read committed upwards without any graph: it executes the transactions
/// in every order of commits, each with every snapshot that the level allows.
final class BruteForceIsolation {
    private final List<Transaction> history;
    private final IsolationLevel level;
    private final List<Transaction> committed = new ArrayList<>();

    /// The store before the first commit, and after each.
    private final List<Map<Value, Value>> states = new ArrayList<>(List.of(Map.of()));

    BruteForceIsolation(List<Transaction> history, IsolationLevel level) {
        this.history = history.stream().filter(each -> !each.span().isFailed()).toList();
        this.level = level;
    }

    boolean isPossible() {
        List<Transaction> rest =
                history.stream().filter(each -> !committed.contains(each)).toList();
        if (rest.stream().noneMatch(each -> each.span().isOk())) return true;
        for (Transaction next : rest) {
            if (rest.stream().anyMatch(other -> mustPrecede(other, next)) || !canCommit(next))
                continue;
            Map<Value, Value> state = new LinkedHashMap<>(states.getLast());
            next.steps().stream()
                    .filter(step -> !step.isRead())
                    .forEach(step ->
                            state.put(step.key(), SeededStore.after(step, value(state, step))));
            committed.add(next);
            states.add(state);
            if (isPossible()) return true;
            committed.removeLast();
            states.removeLast();
        }
        return false;
    }

    private boolean mustPrecede(Transaction first, Transaction second) {
        return first.span().precedes(second.span())
                && switch (level.order()) {
                    case NONE -> false;
                    case PROCESS -> first.span().process().equals(second.span().process());
                    case REALTIME -> true;
                };
    }

    private boolean canCommit(Transaction next) {
        if (!next.span().isOk()) return true;
        for (int snapshot = committed.size(); !readsFit(next, states.get(snapshot)); snapshot--) {
            if (snapshot == 0 || level.isolation() != IsolationLevel.Isolation.SNAPSHOT_ISOLATION)
                return false;
            Transaction unseen = committed.get(snapshot - 1);
            if (mustPrecede(unseen, next)
                    || !Collections.disjoint(writtenKeys(unseen), writtenKeys(next))) return false;
        }
        return true;
    }

    private boolean readsFit(Transaction transaction, Map<Value, Value> snapshot) {
        Map<Value, Value> own = new LinkedHashMap<>();
        for (Step step : transaction.steps()) {
            Value current = own.getOrDefault(step.key(), value(snapshot, step));
            if (!step.isRead()) own.put(step.key(), SeededStore.after(step, current));
            else if (!step.value().equals(current)
                    && (own.containsKey(step.key()) || !mayBeOlder(step))) return false;
        }
        return true;
    }

    private boolean mayBeOlder(Step read) {
        boolean unprotected =
                !level.isAboveReadCommitted()
                        || (read.kind() == Step.Kind.MISS
                                && !level.implies(IsolationLevel.SNAPSHOT_ISOLATION));
        return unprotected
                && states.stream().anyMatch(state -> value(state, read).equals(read.value()));
    }

    private static List<Value> writtenKeys(Transaction transaction) {
        return transaction.steps().stream().filter(step -> !step.isRead()).map(Step::key).toList();
    }

    private static Value value(Map<Value, Value> state, Step step) {
        return state.getOrDefault(step.key(), Value.nil());
    }
}
