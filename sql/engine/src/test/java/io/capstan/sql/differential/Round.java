package io.capstan.sql.differential;

import java.io.IOException;
import java.util.List;

/// The statements of one seed: a session gets a past, creates a schema, and runs statements on one
/// subject. It needs nothing that earlier rounds have left.
final class Round {
    interface Comparison {
        boolean agrees(String sql) throws IOException;
    }

    private final long seed;
    private final Differences differences;

    Round(long seed, Differences differences) {
        this.seed = seed;
        this.differences = differences;
    }

    void startSession() throws IOException {
        var sessions = new Grammar(seed, List.of("sessions"));
        String past = sessions.generate("past");
        differences.setOrigin("seed " + seed + ", after " + past);
        differences.compareErrorsBy(Answer::agreesWith);
        for (String sql : sessions.generateEach("new_session")) differences.compare(sql);
        goesOn(past, differences::compare);
    }

    /// It ends early once the databases may differ.
    void run(int length, Comparison comparison) throws IOException {
        startSession();
        Grammar grammar = chooseSubject();
        for (String sql : grammar.generateEach("start_of_round"))
            if (!goesOn(sql, differences::compare)) return;
        for (int done = 0; done < length; done++)
            if (!goesOn(grammar.generate("statement"), comparison)) return;
        for (String sql : grammar.generateEach("end_of_round")) differences.compare(sql);
    }

    private Grammar chooseSubject() throws IOException {
        return switch (Math.floorMod(seed, 4)) {
            case 0 -> {
                // Capstan gives no position within a routine's body.
                differences.compareErrorsBy(
                        (first, second) -> first.state().equals(second.state()));
                yield new Grammar(seed, List.of("overloads"));
            }
            case 2 -> {
                // These statements often have several mistakes, of which either may be reported.
                differences.compareErrorsBy(
                        (_, ofCapstan) -> !ofCapstan.state().matches("XX...|bug"));
                yield new Grammar(seed, List.of("definitions"));
            }
            default -> new Grammar(seed);
        };
    }

    private static boolean goesOn(String statements, Comparison comparison) throws IOException {
        for (String sql : statements.split(" ;; ", -1))
            if (!comparison.agrees(sql) && !sql.matches("SELECT (?!.*(next|set)val).*"))
                return false;
        return true;
    }
}
