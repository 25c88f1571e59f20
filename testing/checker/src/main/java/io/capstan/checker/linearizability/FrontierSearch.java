package io.capstan.checker.linearizability;

/// Runs the [LinearizationFrontier] over a complete history, so that it knows which values later
/// operations observe.
final class FrontierSearch {
    private final KeyHistory history;
    private final SearchBudget budget;
    private final SearchWidth breadth;
    private final int[] lastObserved;
    private int now;

    FrontierSearch(KeyHistory history, SearchBudget budget, SearchWidth breadth) {
        this.history = history;
        this.breadth = breadth;
        this.budget = budget;
        this.lastObserved = history.lastObserved();
    }

    SearchResult check() {
        LinearizationFrontier frontier =
                new LinearizationFrontier(
                        history.initial, value -> lastObserved[value] >= now, budget, breadth);
        int[] slot = new int[history.size()];
        for (int event : history.events()) {
            int i = event >> 1;
            if ((event & 1) == 0) {
                now = history.call[i];
                slot[i] = frontier.invoke(history.kind[i], history.first[i], history.second[i]);
                if (history.crashed(i)) {
                    frontier.crash(slot[i]);
                }
                continue;
            }
            now = history.ret[i];
            if (!frontier.ok(slot[i])) {
                return ended(frontier, i);
            }
        }
        return new SearchResult.Linearizable();
    }

    private SearchResult ended(LinearizationFrontier frontier, int at) {
        if (budget.isExhausted()) {
            return new SearchResult.Undecided(budget.reason());
        }
        return frontier.isCut()
                ? new SearchResult.Undecided("none of the explanations followed goes on")
                : new SearchResult.NotLinearizable(at);
    }
}
