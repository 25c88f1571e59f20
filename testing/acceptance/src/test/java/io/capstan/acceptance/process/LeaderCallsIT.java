package io.capstan.acceptance.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/// Calls from several loops and from the threads of routines, beside the host's turns.
@ProcessTest
class LeaderCallsIT {
    private static final int WRITERS = 4;
    private static final int TRANSFERS = 150;

    private final AtomicInteger acknowledged = new AtomicInteger();

    @Test
    void readsSeeWholeCommitsAndAllThatWereAcknowledged(ProcessCluster cluster) {
        cluster.setVariable("CAPSTAN_LOOPS", "8");
        cluster.start(1);
        ClusterNode node = cluster.node(1);
        node.sql("CREATE TABLE sides (id int PRIMARY KEY, n int)");
        node.sql("INSERT INTO sides VALUES (1, 0), (2, 0)");
        node.sql(
                """
                CREATE FUNCTION side(wanted int) RETURNS int STABLE LANGUAGE plpgsql
                AS 'BEGIN RETURN (SELECT n FROM sides WHERE id = wanted); END'\
                """);
        List<CompletableFuture<?>> writers = new ArrayList<>();
        for (int i = 0; i < WRITERS; i++) writers.add(inSession(node, this::transfer));
        var writing = CompletableFuture.allOf(writers.toArray(CompletableFuture<?>[]::new));

        List<CompletableFuture<?>> readers = new ArrayList<>();
        for (String query :
                List.of(
                        "SELECT max(n), sum(n) FROM sides WHERE id IN (1, 2)",
                        "SELECT a.n, a.n + b.n FROM sides a, sides b WHERE a.id = 1 AND b.id = 2",
                        "SELECT side(1), side(1) + side(2)"))
            readers.add(
                    inSession(
                            node,
                            sql -> {
                                while (!writing.isDone()) read(sql, query);
                            }));

        writing.join();
        readers.forEach(CompletableFuture::join);
        assertThat(node.sql("SELECT side(1)")).containsExactly(String.valueOf(WRITERS * TRANSFERS));
    }

    private void transfer(SqlSession sql) {
        for (int i = 0; i < TRANSFERS; i++) {
            sql.run(
                    "BEGIN",
                    "UPDATE sides SET n = n + 1 WHERE id = 1",
                    "UPDATE sides SET n = n - 1 WHERE id = 2",
                    "COMMIT");
            acknowledged.incrementAndGet();
        }
    }

    private void read(SqlSession sql, String query) {
        int before = acknowledged.get();
        String[] row = sql.prepared(query).split("\\|", -1);
        assertThat(Integer.parseInt(row[0])).as(query).isGreaterThanOrEqualTo(before);
        assertThat(row[1]).as(query).isEqualTo("0");
    }

    private static CompletableFuture<?> inSession(ClusterNode node, Consumer<SqlSession> work) {
        return CompletableFuture.runAsync(
                () -> {
                    try (var sql = new SqlSession(node::connect)) {
                        work.accept(sql);
                    }
                },
                Thread.ofPlatform()::start);
    }
}
