package io.capstan.acceptance.live;

import static io.capstan.acceptance.Retries.within;
import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.acceptance.process.ClusterNode;
import io.capstan.acceptance.process.SqlSession;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.BeforeAll;

/// A SQL table changes its protocol while two nodes count in it. No increment is lost or counted
/// twice.
final class SqlConvertedIT extends LiveFixture {
    private static final int ROWS = scaled(3_000, 100_000);

    private final AtomicLong longestMillis = new AtomicLong();
    private int likes;

    @BeforeAll
    void loadRows() {
        found(3);
        n1.sql()
                .run(
                        "create table posts (id int primary key, author int, likes bigint, body text); create index on posts (author); insert into posts select n, n % 1000, 0, repeat('x', 100) from generate_series(1, "
                                + ROWS
                                + ") n");
    }

    private Load countThrough(ClusterNode node) {
        SqlSession session = node.sql().open();
        return repeat(
                scaled(100, 25), _ -> like(session, ThreadLocalRandom.current().nextInt(ROWS) + 1));
    }

    private void like(SqlSession session, int id) {
        longestMillis.accumulateAndGet(
                millisOf(() -> session.run("update posts set likes = likes + 1 where id = " + id)),
                Math::max);
    }

    @Step(1)
    void writersSeeNoErrorOnTheWayToMultiPrimaryAndBack() {
        List<Load> writers = List.of(countThrough(n2), countThrough(n3));
        writers.forEach(writer -> writer.awaitMore(1));
        n1.sql().run("alter table posts set (replication = 'multi_primary', counters = 'likes')");
        n1.sql().run("alter table posts set (replication = 'raft')");
        likes = writers.stream().mapToInt(Load::stop).sum();
        System.out.printf("the slowest of %d increments took %s ms%n", likes, longestMillis);
    }

    @Step(2)
    void theDeathOfAConversionsNodeLeavesTheTableWhole() {
        var conversion =
                inBackground(() -> n1.sql().run("alter table posts set (replication = 'quorum')"));
        within(
                120,
                () ->
                        assertThat(
                                        conversion.isDone()
                                                || n2.sql(
                                                                "select blocks_done > 0 from pg_stat_progress_create_index")
                                                        .contains("t"))
                                .isTrue());
        kill(n1);
        assertThat(n2.sql().run("select count(*), sum(likes) from posts"))
                .isEqualTo(ROWS + "|" + likes);
        assertThat(n3.sql().run("check table posts")).isEmpty();
    }
}
