package io.capstan.sql.differential;

import io.capstan.checker.io.PostgresServer;
import java.io.IOException;
import java.net.SocketAddress;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.regex.Pattern;

/// Runs statements on PostgreSQL and on Capstan, and collects where the answers differ.
public final class Differences {
    interface Server {
        Answer run(String sql) throws IOException;
    }

    private static final boolean IS_TRACED = Boolean.getBoolean("capstan.differential.trace");
    private static final Pattern SHOWS_DRAWN_VALUE =
            Pattern.compile("^INSERT INTO ([abc]|numbered) |(next|curr|last)val\\(|last_value,");
    private static final int STATEMENTS_TO_REPEAT = 100;

    /// It has no factor in common with the number of a round's subjects.
    private static final int SEEDS_PER_RUN_OF_SHAPES = 5;

    final Set<String> found = new LinkedHashSet<>();
    private final Server postgres;
    private final Server capstan;

    /// How many statements were compared, and how many of them PostgreSQL has refused.
    int count;

    int errorCount;

    private BiPredicate<Answer.Failure, Answer.Failure> errorsAgree = Answer::agreesWith;

    /// A node may repeat a statement for its background work, which skips values of sequences. So a
    /// seed whose drawn values differ runs a second time, and then they count.
    private boolean excusesGaps;

    private boolean hasExcusedGap;

    /// What a reader needs to repeat the differences that are found now.
    private String origin = "";

    Differences(Server postgres, Server capstan) {
        this.postgres = postgres;
        this.capstan = capstan;
    }

    /// For an empty database behind a node's port: these scripts, and for each seed a [Round] or
    /// [RepeatedStatements] of its own.
    public static Set<String> ofNode(
            SocketAddress node, String database, Iterable<Long> seeds, List<String> scripts)
            throws Exception {
        try (var server = new PostgresServer();
                var postgres = new PostgresConnection(server.socketFile(), "postgres");
                var capstan = new PostgresConnection(node, database);
                var secondPostgres = new PostgresConnection(server.socketFile(), "postgres");
                var secondCapstan = new PostgresConnection(node, database)) {
            var differences = new Differences(postgres, capstan);
            for (String script : scripts) {
                differences.compare("RESET ALL; DROP SCHEMA public CASCADE; CREATE SCHEMA public");
                differences.compareScript(Grammar.lines("scripts/" + script + ".sql"));
            }
            var clients =
                    List.of(
                            new RepeatedStatements.Client(postgres, capstan),
                            new RepeatedStatements.Client(secondPostgres, secondCapstan));
            for (long seed : seeds) {
                differences.excusesGaps = true;
                differences.hasExcusedGap = false;
                differences.compareOnNode(seed, clients);
                differences.excusesGaps = false;
                if (differences.hasExcusedGap) differences.compareOnNode(seed, clients);
            }
            System.out.println(differences.count + " statements, up to " + differences.origin);
            return differences.found;
        }
    }

    private void compareOnNode(long seed, List<RepeatedStatements.Client> clients)
            throws IOException {
        var repeated = new RepeatedStatements(seed, clients, this);
        var round = new Round(seed, this);
        if (seed % SEEDS_PER_RUN_OF_SHAPES == 0) {
            round.startSession();
            repeated.compareShapes();
        } else round.run(STATEMENTS_TO_REPEAT, repeated::compareRepeatedly);
    }

    void compareErrorsBy(BiPredicate<Answer.Failure, Answer.Failure> rule) {
        errorsAgree = rule;
    }

    void setOrigin(String origin) {
        this.origin = origin;
    }

    void compareScript(List<String> lines) throws IOException {
        for (Script.Step step : Script.run(lines, postgres, capstan))
            if (!step.agrees()) found.add(step.toString());
    }

    boolean compare(String sql) throws IOException {
        return compare(sql, postgres.run(sql), capstan.run(sql));
    }

    /// Prints a difference at once, since a run may be long.
    boolean compare(String sql, Answer ofPostgres, Answer ofCapstan) {
        boolean isOrdered = sql.contains("-- ordered");
        Answer expected = isOrdered ? ofPostgres : ofPostgres.sorted();
        Answer actual = isOrdered ? ofCapstan : ofCapstan.sorted();
        count++;
        if (expected instanceof Answer.Failure) errorCount++;
        if (IS_TRACED) System.out.println(sql + "; -- " + expected);
        if ((expected instanceof Answer.Failure first && actual instanceof Answer.Failure second)
                ? errorsAgree.test(first, second)
                : expected.equals(actual)) return true;
        if (isListedRefusal(actual)) return false;
        if (excusesGaps && SHOWS_DRAWN_VALUE.matcher(sql).find()) {
            hasExcusedGap = true;
            return false;
        }
        String story = (origin + "\n" + new Script.Step(sql, expected, actual)).strip();
        if (found.add(story)) System.out.println(story);
        return false;
    }

    /// A permanent table cannot keep a column of a temporary type, or the like.
    private static boolean isListedRefusal(Answer answer) {
        return answer instanceof Answer.Failure failure
                && failure.state().equals("0A000")
                && failure.message().contains("temporary");
    }
}
