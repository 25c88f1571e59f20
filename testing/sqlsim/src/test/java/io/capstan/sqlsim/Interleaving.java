package io.capstan.sqlsim;

import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;

/// What Capstan has answered to some [SessionScripts], and when.
///
/// @param steps in the order of their answers
/// @param audit the tables at the end
record Interleaving(SessionScripts scripts, List<Step> steps, List<String> audit) {
    /// A statement. Time counts in rounds, each of which sends at most one.
    record Step(int session, String sql, int sent, int answered, String answer) {
        boolean isConflict() {
            return answer.equals("40001") || answer.equals("40P01");
        }

        boolean hasWaited() {
            return answered > sent;
        }
    }

    List<Step> of(int session) {
        return steps.stream().filter(step -> step.session() == session).toList();
    }

    boolean isInBlock(Step step) {
        return of(step.session()).getFirst().sql().equals("begin");
    }

    boolean isReadCommitted() {
        return scripts.isolation().equals("read committed");
    }

    /// The last step of its transaction.
    Step endOf(Step step) {
        return isInBlock(step) ? of(step.session()).getLast() : step;
    }

    /// The commits that were acknowledged before the step could take its snapshot.
    List<Step> endedBefore(Step step) {
        if (step.sql().equals("begin")) return List.of();
        Step first = isReadCommitted() || !isInBlock(step) ? step : of(step.session()).get(1);
        return steps.stream()
                .filter(end ->
                        (end.sql().equals("commit") || !isInBlock(end))
                                && !end.isConflict()
                                && end.answered() < first.sent())
                .toList();
    }

    @Override
    public String toString() {
        return scripts.isolation()
                + steps.stream()
                        .filter(step -> !step.sql().equals("begin"))
                        .sorted(Comparator.comparingInt(Step::sent))
                        .map(step ->
                                "\n  "
                                        + step.sent()
                                        + (step.hasWaited() ? "-" + step.answered() : "")
                                        + " "
                                        + (char) ('A' + step.session())
                                        + ": "
                                        + step.sql()
                                        + " => "
                                        + step.answer())
                        .collect(Collectors.joining())
                + "\n  "
                + audit;
    }
}
