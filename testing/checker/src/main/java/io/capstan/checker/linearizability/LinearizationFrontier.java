package io.capstan.checker.linearizability;

import io.capstan.checker.history.RegisterOperationKind;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/// The set of all possible explanations of the history so far. A breadth-first search advances it
/// event by event: just-in-time linearization (Lowe 2017, section 5).
///
/// Each operation occupies one of the [OpenOperations] from invocation to completion. When it
/// completes, each [SearchConfiguration] in which it has not taken effect yet is extended by every
/// useful chain of open operations that ends with it ([ChainSearch]). Configurations without such a
/// chain are dropped. If none is left, no order explains the history, and this completion is the
/// first that cannot be explained.
///
/// The following rules keep the frontier small without changing the verdict:
///
/// 1. *Reads are placed at once* if the register holds their value, since they change nothing.
/// 2. *Writes may stay hidden.* When a write takes effect, any other open write may have taken
///    effect just before it, unobserved. The same holds for a write of the current value. Such a
///    write becomes free: it need not take effect any more, and no separate configuration is needed
///    for each subset of hidden writes.
/// 3. *Only useful steps*: within a chain, a write or a crashed operation comes before the last
///    place only if an open operation needs the value that it sets.
/// 4. *Crashed operations are free* from the moment they crash, and those with the same effect are
///    interchangeable.
/// 5. *Dominated configurations are dropped* ([SearchConfiguration#dominates]).
/// 6. With [Lookahead], all values that no later operation observes are treated as one.
///
/// If there are still too many configurations, [SearchWidth] limits the search and [#isCut] reports
/// it.
///
/// Invariant: all configurations have the same number of words and no bit of a vacant slot. A
/// configuration in the list never changes.
final class LinearizationFrontier {
    /// Stands for all values that no operation can observe any more.
    static final int UNSEEN = -1;

    private final Lookahead foresight;
    private final SearchBudget budget;
    private final SearchWidth breadth;
    private final OpenOperations slots;
    private boolean cut;
    private List<SearchConfiguration> configurations;
    private long held;

    LinearizationFrontier(
            int initial, Lookahead foresight, SearchBudget budget, SearchWidth breadth) {
        this.foresight = foresight;
        this.budget = budget;
        this.breadth = breadth;
        this.slots = new OpenOperations();
        this.configurations = List.of(new SearchConfiguration(initial, new long[1], new long[1]));
    }

    private LinearizationFrontier(LinearizationFrontier other) {
        foresight = other.foresight;
        budget = other.budget;
        breadth = other.breadth;
        slots = other.slots.copy();
        cut = other.cut;
        configurations = other.configurations;
    }

    /// Checks a complete history.
    static SearchResult check(KeyHistory history, SearchBudget budget, SearchWidth breadth) {
        return new FrontierSearch(history, budget, breadth).check();
    }

    /// A copy that can be continued independently. The configurations are shared, because they
    /// never change.
    LinearizationFrontier copy() {
        return new LinearizationFrontier(this);
    }

    /// Invokes an operation and returns its slot. For a read the value is its result, so a read
    /// whose result is not known cannot be invoked here.
    int invoke(RegisterOperationKind does, int from, int to) {
        int words = slots.words;
        int slot = slots.occupy(does, from, to);
        boolean wider = slots.words > words;
        List<SearchConfiguration> settled = new ArrayList<>(configurations.size());
        for (SearchConfiguration c : configurations) {
            settled.add(settled(wider ? c.widened(slots.words) : c, slot));
        }
        configurations = settled;
        return slot;
    }

    private SearchConfiguration settled(SearchConfiguration c, int slot) {
        if (slots.second[slot] != c.state) {
            return c;
        }
        SearchConfiguration d = c.copy(c.state);
        slots.applyWithoutChange(d, slot);
        return d;
    }

    /// Completes an operation that took effect; false if no configuration explains it, or if the
    /// budget is exhausted.
    boolean ok(int slot) {
        UndominatedConfigurations reached = new UndominatedConfigurations(slots.reads);
        List<SearchConfiguration> behind = new ArrayList<>();
        for (SearchConfiguration c : configurations) {
            boolean explained = c.isUsed(slot) || c.isFree(slot);
            if (explained) {
                reached.add(c);
            }
            if (!explained || (c.isFree(slot) && foresight.mayObserve(slots.second[slot]))) {
                behind.add(c);
            }
        }
        if (!behind.isEmpty()) {
            ChainSearch chains = new ChainSearch(slots, foresight, budget, slot, reached);
            cut |= !chains.follow(behind, breadth);
            held += chains.held();
        }
        return continueWith(reached.toList(), slot);
    }

    /// Completes an operation that never took effect; false if every configuration needed it.
    boolean fail(int slot) {
        List<SearchConfiguration> kept = new ArrayList<>();
        for (SearchConfiguration c : configurations) {
            if (!c.isUsed(slot)) {
                kept.add(c);
            }
        }
        return continueWith(kept, slot);
    }

    /// Returns false and changes nothing if no configuration is left.
    private boolean continueWith(List<SearchConfiguration> next, int completed) {
        if (next.isEmpty() || budget.isExhausted()) {
            return false;
        }
        slots.vacate(completed);
        replaceBy(next, completed);
        return true;
    }

    /// Marks the operation's outcome as unknown: from now on it may take effect at any time, or
    /// never.
    void crash(int slot) {
        if (slots.changesNothing(slot)) {
            slots.vacate(slot);
            replaceBy(configurations, slot);
            return;
        }
        slots.crash(slot);
        List<SearchConfiguration> after = new ArrayList<>();
        for (SearchConfiguration c : configurations) {
            SearchConfiguration d = c.copy(c.state);
            if (!d.isUsed(slot)) {
                BitSets.add(d.free, slot);
            }
            slots.useFirstTwins(d);
            after.add(d);
        }
        replaceBy(after, -1);
    }

    private int observableState(int value) {
        return value == UNSEEN || foresight.mayObserve(value) ? value : UNSEEN;
    }

    /// Replaces the configurations; removes the bits of the vacated slot, duplicates and dominated
    /// configurations.
    private void replaceBy(Iterable<SearchConfiguration> candidates, int vacated) {
        UndominatedConfigurations kept = new UndominatedConfigurations(slots.reads);
        for (SearchConfiguration candidate : candidates) {
            kept.add(normalized(candidate, vacated));
        }
        configurations = limited(kept.toList());
        forgetUsedCrashes();
        budget.giveBack(held);
        held = 0;
        for (SearchConfiguration c : configurations) {
            held += c.bytes();
        }
        budget.take(held);
    }

    /// Vacates the slots of crashed operations that have taken effect in every configuration.
    private void forgetUsedCrashes() {
        long[] spent = slots.crashed.clone();
        for (SearchConfiguration c : configurations) {
            BitSets.retainAll(spent, c.used);
        }
        int first = BitSets.next(spent, 0);
        if (first < 0 || configurations.isEmpty()) {
            return;
        }
        for (int x = first; x >= 0; x = BitSets.next(spent, x + 1)) {
            slots.vacate(x);
        }
        configurations = configurations.stream().map(c -> c.without(spent)).toList();
    }

    /// If there are too many configurations, keeps those that used the fewest crashed operations.
    private List<SearchConfiguration> limited(List<SearchConfiguration> all) {
        if (all.size() <= breadth.configurations()) {
            return all;
        }
        cut = true;
        return all.stream()
                .sorted(Comparator.comparingInt(c -> BitSets.common(c.used, slots.crashed)))
                .limit(breadth.configurations())
                .toList();
    }

    private SearchConfiguration normalized(SearchConfiguration candidate, int vacated) {
        SearchConfiguration c = candidate.copy(observableState(candidate.state));
        if (vacated >= 0) {
            BitSets.remove(c.used, vacated);
            BitSets.remove(c.free, vacated);
        }
        return c;
    }

    /// Whether the register holds this value in every configuration.
    boolean isOnly(int value) {
        return configurations.stream().allMatch(c -> c.state == value);
    }

    /// Whether no operation is open, and no crashed one may still take effect.
    boolean isIdle() {
        return BitSets.next(slots.open, 0) < 0;
    }

    /// Whether an operation is open that has not crashed.
    boolean isBusy() {
        long[] live = slots.open.clone();
        BitSets.removeAll(live, slots.crashed);
        return BitSets.next(live, 0) >= 0;
    }

    /// Whether configurations were dropped because there were too many.
    boolean isCut() {
        return cut;
    }

    /// The values that the register may hold at present.
    int[] states() {
        return configurations.stream().mapToInt(c -> c.state).distinct().sorted().toArray();
    }
}
