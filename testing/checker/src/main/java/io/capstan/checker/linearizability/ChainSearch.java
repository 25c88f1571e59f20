package io.capstan.checker.linearizability;

import io.capstan.checker.history.RegisterOperationKind;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;

/// Searches, at one completion, for chains of open operations that end with the completed one;
/// short chains first.
///
/// A step costs a few bit operations, however many operations are open, because
/// [OpenOperationsByValue] lists the operations for each value.
final class ChainSearch {
    private final OpenOperations slots;
    private final OpenOperationsByValue index;
    private final Lookahead lookahead;
    private final SearchBudget budget;
    private final int target;
    private final UndominatedConfigurations reached;
    private final UndominatedConfigurations visited;
    private final Deque<SearchConfiguration> pending = new ArrayDeque<>();
    private long held;

    /// @param target the operation that completed
    /// @param reached receives every configuration that a chain leads to
    ChainSearch(
            OpenOperations slots,
            Lookahead lookahead,
            SearchBudget budget,
            int target,
            UndominatedConfigurations reached) {
        this.slots = slots;
        this.index = new OpenOperationsByValue(slots);
        this.lookahead = lookahead;
        this.budget = budget;
        this.target = target;
        this.reached = reached;
        this.visited = new UndominatedConfigurations(slots.reads);
    }

    /// Follows all chains from the given configurations, within the limits of the search width;
    /// false if it had to stop early.
    boolean follow(List<SearchConfiguration> starts, SearchWidth breadth) {
        for (SearchConfiguration start : starts) {
            if (visited.add(start)) {
                pending.add(start);
            }
        }
        int steps = 0;
        while (!pending.isEmpty() && budget.step()) {
            if (++steps > breadth.chainSteps() || reached.size() >= breadth.configurations()) {
                return false;
            }
            expand(pending.remove());
        }
        return true;
    }

    /// Bytes reserved in the budget; the caller releases them after the search.
    long held() {
        return held;
    }

    private void expand(SearchConfiguration c) {
        if (!slots.changesNothing(target) && slots.isPossible(c, target)) {
            reached.add(step(c, target));
        }
        long[] casFromHere = index.casFrom(c.state);
        for (int w = 0; w < slots.words; w++) {
            long possible = (index.writes()[w] | casFromHere[w]) & ~c.used[w];
            while (possible != 0) {
                int x = w * Long.SIZE + Long.numberOfTrailingZeros(possible);
                possible &= possible - 1;
                if (x != target && isUseful(c, x)) {
                    addStep(step(c, x));
                }
            }
        }
    }

    private void addStep(SearchConfiguration d) {
        if (d.isUsed(target)) {
            reached.add(d);
        } else if (visited.add(d) && budget.take(d.bytes())) {
            held += d.bytes();
            pending.add(d);
        }
    }

    /// Whether a possible operation that changes the register can contribute to an explanation.
    private boolean isUseful(SearchConfiguration c, int x) {
        if (slots.hasUnusedTwinBefore(c, x)) {
            return false;
        }
        boolean isEndInItself =
                slots.kind[x] == RegisterOperationKind.CAS && !BitSets.has(slots.crashed, x);
        return isEndInItself || index.isWanted(c, slots.second[x]);
    }

    private SearchConfiguration step(SearchConfiguration c, int x) {
        int value = slots.second[x];
        SearchConfiguration d =
                c.copy(lookahead.mayObserve(value) ? value : LinearizationFrontier.UNSEEN);
        BitSets.add(d.used, x);
        BitSets.remove(d.free, x);
        if (slots.kind[x] == RegisterOperationKind.WRITE) {
            BitSets.addAllBut(d.free, slots.liveWrites, d.used);
        }
        index.applyWithoutChange(d);
        return d;
    }
}
