package io.capstan.checker.linearizability;

import java.util.Arrays;
import java.util.BitSet;

/// Shrinks an invalid history to a small part that is still invalid and proves the violation of the
/// whole (delta debugging, Zeller & Hildebrandt 2002).
///
/// Not every operation may be removed. Removing a read is safe: an order that explains the whole
/// history also explains the rest. Removing an operation that sets `v` is safe only if no remaining
/// operation may have observed this `v`; otherwise the part might be invalid merely because the
/// write is missing. So the observers of a value are removed before its writer or together with it,
/// unless they ended before the writer began.
///
/// Everything after the completion that made the history invalid is removed first; operations open
/// at that point may or may not take effect. If the part is still large, it may begin at a later
/// point at which no operation is open and all explanations agree on the value of the register
/// ([LatestQuiescentPoint]).
final class CounterexampleShrinker {
    /// Maximum search steps for one attempt; then the smallest part found so far is used.
    private static final long MAX_STEPS = 5_000_000;

    /// A part of at most this size is kept as it is; a larger one may begin at a later point.
    private static final int SMALL_ENOUGH = 12;

    private final CheckLimits limits;
    private long stepsLeft = MAX_STEPS;

    /// Whether the violation can be found without a search; then its parts are checked without one
    /// too.
    private boolean isFastViolation;

    private CounterexampleShrinker(CheckLimits limits) {
        this.limits = limits;
    }

    /// @param operations an invalid history
    /// @param at the operation whose completion made it invalid
    static KeyHistory of(KeyHistory operations, int at, CheckLimits limits) {
        return new CounterexampleShrinker(limits).shrink(operations, at);
    }

    private KeyHistory shrink(KeyHistory operations, int at) {
        KeyHistory prefix = operations.upTo(operations.ret[at]);
        isFastViolation = FastViolationFinder.find(prefix) >= 0;
        KeyHistory whole = isBroken(prefix) ? prefix : operations;
        KeyHistory best = withoutOperations(withoutValues(whole));
        if (best.size() <= SMALL_ENOUGH) {
            return best;
        }
        stepsLeft = MAX_STEPS;
        KeyHistory later = LatestQuiescentPoint.of(whole, limits);
        return later.size() < best.size() && isBroken(later)
                ? withoutOperations(withoutValues(later))
                : best;
    }

    private boolean isBroken(KeyHistory part) {
        if (stepsLeft <= 0 || limits.cancellation().isRequested()) {
            return false;
        }
        if (isFastViolation) {
            stepsLeft -= part.size();
            return FastViolationFinder.find(part) >= 0;
        }
        if (ZoneChecker.canCheck(part)) {
            stepsLeft -= part.size();
            return ZoneChecker.check(part) instanceof SearchResult.NotLinearizable;
        }
        SearchBudget budget = new SearchBudget(limits, stepsLeft);
        boolean broken =
                LinearizationFrontier.check(part, budget, SearchWidth.WIDE)
                        instanceof SearchResult.NotLinearizable;
        stepsLeft -= budget.steps() + part.size();
        return broken;
    }

    /// Removes all operations on groups of values, in ever smaller groups.
    private KeyHistory withoutValues(KeyHistory start) {
        KeyHistory best = start;
        for (int group = (start.valueCount + 1) / 2; group >= 1; group /= 2) {
            for (int value = 0; value < start.valueCount; value += group) {
                BitSet out = new BitSet();
                for (int i = 0; i < best.size(); i++) {
                    boolean about =
                            within(best.first[i], value, group)
                                    || within(best.second[i], value, group);
                    out.set(i, about);
                }
                best = without(best, out);
            }
        }
        return best;
    }

    private static boolean within(int value, int from, int length) {
        return value >= from && value < from + length;
    }

    /// Removes runs of operations and single ones, the latest first, until no more can be removed.
    private KeyHistory withoutOperations(KeyHistory start) {
        KeyHistory best = start;
        for (int run = Math.max(1, start.size() / 2); run >= 1; run /= 2) {
            int before;
            do {
                before = best.size();
                for (int end = best.size(); end > 0; end -= run) {
                    BitSet out = new BitSet();
                    out.set(
                            Math.max(0, Math.min(end, best.size()) - run),
                            Math.min(end, best.size()));
                    best = without(best, out);
                }
            } while (run == 1 && best.size() < before);
        }
        return best;
    }

    /// The part without these operations if it is still invalid, otherwise the same part.
    private KeyHistory without(KeyHistory part, BitSet out) {
        keepObserved(part, out);
        if (out.isEmpty()) {
            return part;
        }
        int[] kept = new int[part.size() - out.cardinality()];
        int n = 0;
        for (int i = 0; i < part.size(); i++) {
            if (!out.get(i)) {
                kept[n++] = i;
            }
        }
        KeyHistory smaller = part.only(Arrays.copyOf(kept, n));
        return isBroken(smaller) ? smaller : part;
    }

    /// Removes from `out` the operations whose value a remaining operation may have observed.
    static void keepObserved(KeyHistory part, BitSet out) {
        boolean changed = true;
        while (changed) {
            int[] observed = new int[part.valueCount];
            Arrays.fill(observed, -1);
            for (int i = out.nextClearBit(0); i < part.size(); i = out.nextClearBit(i + 1)) {
                int value = part.first[i];
                if (part.observes(i, value)) {
                    observed[value] = Math.max(observed[value], part.ret[i]);
                }
            }
            int before = out.cardinality();
            for (int i = out.nextSetBit(0); i >= 0; i = out.nextSetBit(i + 1)) {
                int value = part.second[i];
                if (part.produces(i, value) && part.call[i] < observed[value]) {
                    out.clear(i);
                }
            }
            changed = out.cardinality() < before;
        }
    }
}
