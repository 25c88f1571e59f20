package io.capstan.sql.differential;

import io.capstan.checker.io.PostgresServer;
import java.io.IOException;
import java.net.SocketAddress;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.UnaryOperator;

/// Runs statements on PostgreSQL and on Capstan, and collects where the answers differ.
public final class Differences {
    interface Server {
        Answer run(String sql) throws IOException;
    }

    /// After this many statements, the tables are compared and created anew.
    private static final int ROUND_LENGTH = 250;

    final Set<String> found = new LinkedHashSet<>();
    private final Server postgres;
    private final Server capstan;

    /// How many statements PostgreSQL has refused.
    int errorCount;

    Differences(Server postgres, Server capstan) {
        this.postgres = postgres;
        this.capstan = capstan;
    }

    /// For an empty database behind a node's port: generated statements, repeated ones, and these
    /// scripts.
    public static Set<String> ofNode(
            SocketAddress node, String database, long seed, int count, List<String> scripts)
            throws Exception {
        try (var server = new PostgresServer();
                var postgres = new PostgresConnection(server.socketFile(), "postgres");
                var capstan = new PostgresConnection(node, database);
                var secondPostgres = new PostgresConnection(server.socketFile(), "postgres");
                var secondCapstan = new PostgresConnection(node, database)) {
            var differences = new Differences(postgres, capstan);
            differences.compareGenerated(seed, count);
            var clients =
                    List.of(
                            new RepeatedStatements.Client(postgres, capstan),
                            new RepeatedStatements.Client(secondPostgres, secondCapstan));
            new RepeatedStatements(seed, clients, differences.found).compare(3 * count);
            for (String script : scripts) {
                differences.compare("RESET ALL; DROP SCHEMA public CASCADE; CREATE SCHEMA public");
                differences.compareScript(Grammar.lines("scripts/" + script + ".sql"));
            }
            return differences.found;
        }
    }

    void compareScript(List<String> lines) throws IOException {
        for (Script.Step step : Script.run(lines, postgres, capstan))
            if (!step.agrees()) found.add(step.toString());
    }

    void compareGenerated(long seed, int count) throws IOException {
        var grammar = new Grammar(seed);
        for (int done = 0; done < count; )
            done += runRound(grammar, Math.min(ROUND_LENGTH, count - done));
    }

    /// Returns the number of statements. The round ends early once the tables may differ.
    private int runRound(Grammar grammar, int length) throws IOException {
        for (String sql : grammar.generateEach("start_of_round")) compare(sql);
        for (int done = 1; done <= length; done++) {
            for (String sql : grammar.generate("statement").split(" ;; ", -1)) {
                if (!compare(sql) && !sql.startsWith("SELECT")) return done;
            }
        }
        for (String sql : grammar.generateEach("end_of_round")) compare(sql);
        return length;
    }

    boolean compare(String sql) throws IOException {
        UnaryOperator<Answer> order =
                sql.endsWith("-- ordered") ? answer -> answer : Answer::sorted;
        Answer expected = order.apply(postgres.run(sql));
        Answer actual = order.apply(capstan.run(sql));
        if (expected instanceof Answer.Failure) errorCount++;
        if (actual.agreesWith(expected)) return true;
        found.add(new Script.Step(sql, expected, actual).toString());
        return false;
    }
}
