package io.capstan.sqlsim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.capstan.sqlsim.process.SqlConnection;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

@SuppressWarnings("NullAway.Init") // set before each test
class ChangeFunctionTest extends SimulatedSqlCases {
    private SqlConnection sql;
    private String cursor = "scan";

    @BeforeEach
    void createTable() {
        sql = connect(1);
        run(sql, "create table t (id int primary key)", "insert into t values (1)");
    }

    private List<String> next(String table) {
        List<List<String>> rows =
                on(
                        sql.process(),
                        () ->
                                sql.execute(
                                                "select coalesce(cursor, concat(change->>'op', change->'after'->>'id')) from capstan_changes('"
                                                        + table
                                                        + "', $1)",
                                                cursor)
                                        .rows());
        cursor = rows.getLast().getFirst();
        return rows.stream().limit(rows.size() - 1L).map(List::getFirst).toList();
    }

    @Test
    void eachCallHasWhatWasCommittedBeforeItThroughAnyNode() {
        assertThat(next("t")).containsExactly("r1");
        assertThat(next("t")).isEmpty();
        run(
                sql,
                "alter table t split at values (2)",
                "insert into t values (0), (2)",
                "alter table t rename to u");
        sql = connect(2);
        assertThat(next("u")).containsExactlyInAnyOrder("c0", "c2");
        run(sql, "insert into u values (3)", "truncate u");
        assertThat(next("u")).containsExactly("c3");
        assertThatThrownBy(() -> next("u")).hasMessageContaining("CAP-2103");
    }

    @Test
    void aFeedStartsAtTheSnapshotOfItsTransaction() {
        run(sql, "begin isolation level repeatable read", "select id from t");
        run(connect(2), "insert into t values (2)");
        cursor = "now";
        List<String> changes = new ArrayList<>(next("t"));
        run(sql, "commit");
        changes.addAll(next("t"));
        assertThat(changes).containsExactly("c2");
    }

    @Test
    void aCursorDoesNotPassTheEndOfItsFeed() {
        run(sql, "create table child (id int not null)", "alter table child inherit t");
        next("t");
        run(
                sql,
                "insert into t values (2)",
                "alter table child no inherit t",
                "insert into t values (3)",
                "alter table child inherit t");
        world.runUntil(() -> false, SECOND_NANOS);
        assertThat(next("t")).containsExactly("c2");
        assertThatThrownBy(() -> next("t")).hasMessageContaining("no longer a part");
    }

    @Test
    void onlyTheOwnerSeesADroppedColumn() {
        run(sql, "create role bob", "alter table t add pin int");
        next("t");
        run(
                sql,
                "insert into t values (2, 1234)",
                "alter table t drop pin",
                "grant select on t to bob",
                "set role bob");
        String pins =
                "select count(change->'after'->'pin') from capstan_changes('t', '" + cursor + "')";
        assertThatThrownBy(() -> run(sql, pins)).hasMessageContaining("the past of table t");
        run(sql, "reset role", "grant pg_read_all_history to bob", "set role bob");
        assertThat(run(sql, pins)).containsExactly(0L);
        assertThat(run(sql, "reset role", "alter table t owner to bob", "set role bob", pins))
                .containsExactly(1L);
    }

    @Test
    void neitherACursorNorAnEarlierNameGivesRights() {
        next("t");
        run(
                sql,
                "create role bob",
                "alter table t rename to secret",
                "create table t (id int)",
                "grant select on t to bob",
                "set role bob");
        assertThatThrownBy(() -> next("secret")).hasMessageContaining("permission denied");
        assertThatThrownBy(() -> next("t")).hasMessageContaining("another table");
        cursor = "sql1.x";
        assertThatThrownBy(() -> next("t")).hasMessageContaining("cursor is invalid");
        cursor = "scan";
        assertThat(next("t")).isEmpty();
        run(sql, "reset role", "alter table t enable row level security", "set role bob");
        assertThatThrownBy(() -> next("t")).hasMessageContaining("row-level security");
    }
}
