package io.capstan.sqlsim;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.sqlsim.process.SqlConnection;
import org.junit.jupiter.api.Test;

/// What `capstan_conflicts` lists.
class ConflictsTest extends AvailableCases {
    private static final String CONFLICTS =
            "select concat_ws(' ', key, column_name, kind, lost, lost_node, kept, kept_node) from capstan_conflicts('t') order by 1";

    private void sweep() {
        on(
                here.process(),
                () -> {
                    here.process().removeUnusedStorage(SqlNodes.CLEANER_LIMIT);
                    return true;
                });
    }

    @Test
    void eachLostValueIsARowBeforeAndAfterItIsRecorded() {
        create("a text", "", "insert into t values (1, ''), (2, '')");
        apart(
                "update t set a = 'x'; insert into t values (3, 'x')",
                "update t set a = null where id = 1; delete from t where id = 2; insert into t values (3, 'y') on conflict do nothing");
        String expected =
                "(1) a overwritten 'x' n1 NULL n2 (2) a deleted 'x' n1 (3) a duplicate 'y' n2 'x' n1";
        assertEverywhere(CONFLICTS, expected);
        sweep();
        assertEverywhere(CONFLICTS, expected);
        run(
                here,
                "update t set a = 'z'",
                "delete from t where id = 1",
                "alter table t alter a set not null");
        assertEverywhere(CONFLICTS, expected);
    }

    @Test
    void equalValuesConflictOnlyIfTheyWereComputed() {
        create("a int, b int, n int", ", counters = n", "insert into t values (1, 0, 0, 0)");
        String update = "update t set a = 1, b = b + 1, n = n + 1";
        apart(update, update);
        assertEverywhere(CONFLICTS, "(1) b overwritten 1 n1 1 n2");
    }

    @Test
    void onlyTheLastOfASidesWritesIsLost() {
        create("a int", "", "insert into t values (1, 0)");
        apart("update t set a = 1; update t set a = 2", "update t set a = 3; update t set a = 4");
        assertEverywhere(CONFLICTS, "(1) a overwritten 2 n1 4 n2");
    }

    @Test
    void aLargeValueIsListedWithoutItsContent() {
        create("a text, b text", "", "insert into t values (1)");
        apart(
                "update t set a = repeat('x', 50000), b = repeat('z', 50000)",
                "update t set a = repeat('y', 50000), b = repeat('z', 50000)");
        assertEverywhere("select left(a, 1), length(b) from t", "y|50000");
        run(here, "update t set a = '', b = ''");
        assertThat(rows(here, CONFLICTS)).isEqualTo("(1) a overwritten n1 n2");
    }

    @Test
    void aBusyRowCountsTheConflictsForWhichItHasNoRoom() {
        create("a int", "", "insert into t values (1, 0)");
        SqlConnection neighbour =
                on(
                        here.process(),
                        () -> new SqlConnection(here.process(), "capstan", 0, false, _ -> {}));
        String update = "update t set a = a + 1 where id = 1";
        for (int i = 0; i < 50; i++) {
            run(here, "begin", update);
            run(neighbour, update);
            run(here, "commit");
        }
        run(here, update);
        assertThat(
                        rows(
                                here,
                                "select kind, sum(count) from capstan_conflicts('t') group by 1 order by 1"))
                .isEqualTo("discarded|18 overwritten|32");
    }
}
