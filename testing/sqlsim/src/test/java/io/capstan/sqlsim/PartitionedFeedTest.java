package io.capstan.sqlsim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.capstan.core.feed.FeedOptions;
import io.capstan.sqlsim.process.SqlConnection;
import io.capstan.sqlstore.change.SqlFeed;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/// The feed of a SQL table shows the rows that `SELECT` shows.
@SuppressWarnings("NullAway.Init") // every test begins with follow
class PartitionedFeedTest extends SimulatedSqlCases {
    private SqlConnection sql;
    private SqlFeed feed;

    private void follow(String... setup) {
        sql = connect(1);
        run(sql, setup);
        feed =
                on(
                        sql.process(),
                        () ->
                                SqlFeed.start(
                                        sql.process().client(),
                                        "capstan",
                                        "t",
                                        FeedOptions.DEFAULT.withFirstScan(),
                                        () -> 0));
    }

    private void resume() {
        feed =
                on(
                        sql.process(),
                        () -> {
                            feed.close();
                            return SqlFeed.resume(
                                    sql.process().client(),
                                    "capstan",
                                    "t",
                                    feed.cursor(),
                                    FeedOptions.DEFAULT,
                                    () -> 0);
                        });
    }

    /// The operation and the row after it.
    private List<String> next(int count) {
        List<String> lines = new ArrayList<>();
        for (int i = 0; i < 100 && lines.size() < count; i++)
            lines.addAll(on(sql.process(), () -> feed.next(Duration.ofSeconds(1)).lines()));
        return lines.stream()
                .map(line ->
                        line.replace("\"", "")
                                .replaceAll(".*after:(.*),source.*table:t,.*op:(.).*", "$2$1"))
                .toList();
    }

    @Test
    void aFeedFollowsPartitionsThatComeLaterAndEndsWhenOneLeaves() {
        follow(
                "create table t (id int, v int) partition by list (id)",
                "create table a partition of t for values in (1)",
                "insert into t values (1, 10)");
        assertThat(next(1)).containsExactly("r{id:1,v:10}");
        run(
                sql,
                "create table b (v int, id int)",
                "insert into b values (20, 2)",
                "alter table t attach partition b for values in (2)");
        resume();
        assertThat(next(1)).containsExactly("r{id:2,v:20}");
        resume();
        run(sql, "update t set v = v + 1");
        assertThat(next(2)).containsExactlyInAnyOrder("u{id:1,v:11}", "u{id:2,v:21}");
        run(sql, "alter table t detach partition a", "update a set v = 0");
        assertThatThrownBy(() -> next(1)).hasMessageContaining("no longer a part of");
        assertThatThrownBy(
                        () -> {
                            resume();
                            next(1);
                        })
                .hasMessageContaining("CAP-2103");
    }

    @Test
    void anInheritingTableShowsTheColumnsOfItsParent() {
        follow("create table t (id int)", "insert into t values (1)");
        run(sql, "create table child (more int) inherits (t)", "insert into child values (2, 3)");
        assertThat(next(2)).containsExactlyInAnyOrder("r{id:1}", "c{id:2}");
    }
}
