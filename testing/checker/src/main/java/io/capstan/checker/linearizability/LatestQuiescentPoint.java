package io.capstan.checker.linearizability;

/// Finds the latest point of an invalid history from which the rest is sufficient as a proof: no
/// operation is open, and all possible explanations agree on the value of the register.
///
/// Operations that crashed before this point are kept, since they may still take effect. In some
/// explanations they already have; keeping them allows more orders, so a part that is invalid
/// nevertheless proves the violation.
final class LatestQuiescentPoint {
    private LatestQuiescentPoint() {}

    static KeyHistory of(KeyHistory history, CheckLimits limits) {
        int[] lastObserved = history.lastObserved();
        int[] now = {0};
        LinearizationFrontier frontier =
                new LinearizationFrontier(
                        history.initial,
                        value -> lastObserved[value] >= now[0],
                        new SearchBudget(limits, limits.stepsPerKey()),
                        SearchWidth.WIDE);
        int[] slot = new int[history.size()];
        int cut = -1;
        int state = history.initial;
        for (int event : history.events()) {
            int i = event >> 1;
            if ((event & 1) == 0) {
                now[0] = history.call[i];
                slot[i] = frontier.invoke(history.kind[i], history.first[i], history.second[i]);
                if (history.crashed(i)) {
                    frontier.crash(slot[i]);
                }
                continue;
            }
            now[0] = history.ret[i];
            if (!frontier.ok(slot[i]) || frontier.isCut()) {
                break;
            }
            int[] states = frontier.states();
            if (states.length == 1 && states[0] >= 0 && !frontier.isBusy()) {
                cut = now[0];
                state = states[0];
            }
        }
        return cut < 0 ? history : history.from(cut, state);
    }
}
