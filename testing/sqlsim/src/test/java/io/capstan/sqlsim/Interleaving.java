package io.capstan.sqlsim;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// What Capstan has answered to some [SessionScripts], and when.
///
/// @param steps in the order of their answers
/// @param audit the tables at the end
record Interleaving(SessionScripts scripts, List<Step> steps, List<String> audit) {
    private static final Pattern TICKET = Pattern.compile("\\d{10}");

    /// A statement. Time counts in rounds, each of which sends at most one.
    record Step(int session, String sql, int sent, int answered, String answer) {
        boolean isConflict() {
            return answer.equals("40001") || answer.equals("40P01");
        }

        /// A definition may have two mistakes, of which either is reported.
        boolean hasAnswer(String other) {
            return withoutTickets(answer).equals(withoutTickets(other))
                    || (has("create ") && answer.matches("42...") && other.matches("42..."));
        }

        /// An internal error, or an exception that has no SQLSTATE.
        boolean isDefect() {
            return answer.startsWith("XX") || answer.contains("Exception");
        }

        boolean hasWaited() {
            return answered > sent;
        }

        /// Whether the pattern occurs in the statement, which may stand in an exception block.
        boolean has(String pattern) {
            return Pattern.compile(pattern).matcher(sql).find();
        }

        /// Whether no other session can notice when it runs.
        boolean isPrivate() {
            return has("^(begin|savepoint|release)");
        }

        private List<Long> drawn() {
            if (!sql.endsWith(" as drawn")) return List.of();
            return TICKET.matcher(answer)
                    .results()
                    .map(MatchResult::group)
                    .map(Long::valueOf)
                    .toList();
        }
    }

    /// A sequence may have other gaps than in PostgreSQL, so its values are not compared.
    static String withoutTickets(String answer) {
        return TICKET.matcher(answer).replaceAll("ticket");
    }

    /// Whether the statement makes its session give up locks or temporary objects.
    static boolean endsState(String sql) {
        return List.of(SessionStatements.RECONNECT, SessionStatements.UNLOCK_ALL, "discard all")
                .contains(sql);
    }

    /// A step whose value was handed out twice, or is lower than one from before it was sent.
    Optional<Step> wronglyDrawn() {
        for (Step step : steps)
            for (Step other : steps)
                for (long value : step.drawn())
                    for (long others : step.equals(other) ? List.<Long>of() : other.drawn())
                        if (value == others || (value < others && other.answered() < step.sent()))
                            return Optional.of(step);
        return Optional.empty();
    }

    /// The last query of the audit looks for functions that have outlived their temporary types.
    boolean hasLeftFunction() {
        return !audit.getLast().equals("0");
    }

    List<Step> of(int session) {
        return steps.stream().filter(step -> step.session() == session).toList();
    }

    /// The steps of its block, or the step alone.
    List<Step> transactionOf(Step step) {
        List<Step> own = of(step.session());
        int start = 0;
        for (int i = 0; ; i++) {
            Step last = own.get(i);
            boolean ends =
                    !own.get(start).sql().equals("begin")
                            || last.has("^(commit|rollback)$")
                            || last.isConflict()
                            || i == own.size() - 1;
            if (ends && last.sent() >= step.sent()) return own.subList(start, i + 1);
            if (ends) start = i + 1;
        }
    }

    boolean isInBlock(Step step) {
        return transactionOf(step).getFirst().sql().equals("begin");
    }

    boolean commits(Step step) {
        return step.sql().equals("commit") || !isInBlock(step);
    }

    boolean isReadCommitted() {
        return scripts.isolation().equals("read committed");
    }

    /// The last step of its transaction.
    Step endOf(Step step) {
        return transactionOf(step).getLast();
    }

    /// The commits that were acknowledged before the step could take its snapshot.
    List<Step> endedBefore(Step step) {
        if (step.isPrivate()) return List.of();
        Step first =
                transactionOf(step).stream()
                        .filter(own -> !isReadCommitted() && own.sent() < step.sent())
                        .filter(own -> !own.isPrivate() && !own.has("^(lock|rollback to)"))
                        .findFirst()
                        .orElse(step);
        return steps.stream()
                .filter(end -> end.answered() < first.sent() && !end.isConflict() && commits(end))
                .toList();
    }

    @Override
    public String toString() {
        return scripts.isolation()
                + scripts.triggers().stream().map(sql -> "\n  " + sql).collect(Collectors.joining())
                + steps.stream()
                        .sorted(Comparator.comparingInt(Step::sent))
                        .map(step ->
                                "\n  "
                                        + step.sent()
                                        + (step.hasWaited() ? "-" + step.answered() : "")
                                        + " "
                                        + (char) ('A' + step.session())
                                        + ": "
                                        + step.sql()
                                                .replaceFirst("exception when .*", "exception …")
                                        + " => "
                                        + step.answer())
                        .collect(Collectors.joining())
                + "\n  "
                + audit;
    }
}
