package io.capstan.checker.linearizability;

import io.capstan.checker.history.History;
import io.capstan.checker.history.OperationFormatter;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Checks whole histories for linearizability, key by key: a history is linearizable if and only if
/// the part for each key is (locality; Herlihy & Wing 1990, theorem 1).
///
/// A violation on one key makes the history violated, even if other keys are unknown. Otherwise one
/// unknown key makes the history unknown.
public final class LinearizabilityChecker {
    /// Depth-first steps per operation before the breadth-first search starts. They suffice if a
    /// valid order is close to the order of invocation.
    private static final long EAGER_STEPS = 64;

    /// One breadth-first step costs as much as this many depth-first steps.
    private static final long BREADTH_COST = 20;

    private static final List<SearchWidth> ROUNDS =
            List.of(SearchWidth.SLIM, SearchWidth.NARROW, SearchWidth.WIDE, SearchWidth.UNBOUNDED);

    private final History history;
    private final CheckLimits limits;

    private LinearizabilityChecker(History history, CheckLimits limits) {
        this.history = history;
        this.limits = limits;
    }

    public static Verdict check(History history, CheckLimits limits) {
        return new LinearizabilityChecker(history, limits).check();
    }

    private Verdict check() {
        @Nullable String unknown = null;
        for (int[] rows : history.rowsByKey()) {
            if (limits.cancellation().isRequested()) {
                unknown = "the time limit was reached; raise it";
                break;
            }
            switch (checkKey(rows)) {
                case Verdict.Valid _ -> {}
                case Verdict.Violated violated -> {
                    return violated;
                }
                case Verdict.Unknown(String reason) ->
                        unknown = new OperationFormatter(history).subject(rows[0]) + ": " + reason;
            }
        }
        return unknown == null ? new Verdict.Valid() : new Verdict.Unknown(unknown);
    }

    private Verdict checkKey(int[] rows) {
        if (Arrays.stream(rows).anyMatch(history::isAppend))
            return AppendModel.check(history, rows, limits);
        KeyHistory operations = KeyHistory.of(history, rows);
        return switch (check(operations, limits)) {
            case SearchResult.Linearizable _ -> new Verdict.Valid();
            case SearchResult.NotLinearizable broken ->
                    new Verdict.Violated(counterexample(rows, operations, broken));
            case SearchResult.Undecided(String reason) -> new Verdict.Unknown(reason);
        };
    }

    /// Only the breadth-first search knows which completion made the history invalid. If it cannot
    /// tell, all operations form the counter-example.
    private Counterexample counterexample(int[] rows, KeyHistory operations, SearchResult found) {
        SearchResult located =
                found instanceof SearchResult.NotLinearizable(int at) && at >= 0
                        ? found
                        : breadthFirst(operations, limits);
        return located instanceof SearchResult.NotLinearizable(int at) && at >= 0
                ? LinearizabilityExplanation.of(
                        history, rows, CounterexampleShrinker.of(operations, at, limits))
                : LinearizabilityExplanation.of(history, rows, operations);
    }

    /// Uses the cheapest algorithm that can decide. The two searches alternate: first a short
    /// depth-first search, then breadth-first with increasing width, then depth-first with all
    /// remaining steps.
    static SearchResult check(KeyHistory operations, CheckLimits limits) {
        if (ZoneChecker.canCheck(operations)) {
            return ZoneChecker.check(operations);
        }
        int obvious = FastViolationFinder.find(operations);
        if (obvious >= 0) {
            return new SearchResult.NotLinearizable(obvious);
        }
        long eager = EAGER_STEPS * (operations.size() + 1);
        SearchResult searchResult =
                WingGongSearch.check(operations, new SearchBudget(limits, eager));
        if (searchResult instanceof SearchResult.Undecided) {
            searchResult = breadthFirst(operations, limits);
        }
        if (searchResult instanceof SearchResult.Undecided) {
            searchResult =
                    WingGongSearch.check(
                            operations, new SearchBudget(limits, limits.stepsPerKey()));
        }
        return searchResult;
    }

    static SearchResult breadthFirst(KeyHistory operations, CheckLimits limits) {
        SearchResult searchResult = new SearchResult.Undecided("not tried");
        for (SearchWidth breadth : ROUNDS) {
            SearchBudget budget = new SearchBudget(limits, limits.stepsPerKey() / BREADTH_COST);
            searchResult = LinearizationFrontier.check(operations, budget, breadth);
            if (!(searchResult instanceof SearchResult.Undecided)
                    || limits.cancellation().isRequested()) {
                return searchResult;
            }
        }
        return searchResult;
    }
}
