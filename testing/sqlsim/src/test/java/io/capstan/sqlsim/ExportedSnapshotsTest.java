package io.capstan.sqlsim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.capstan.core.time.HybridTime;
import io.capstan.sql.error.SqlException;
import io.capstan.sqlsim.process.SqlConnection;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A second transaction reads at the time of the first one's snapshot: in a parallel dump, and for
/// a large object that has changed since it was opened.
class ExportedSnapshotsTest extends SimulatedSqlCases {
    private static final String BEGIN = "begin isolation level repeatable read";

    private SqlConnection app;
    private SqlConnection other;

    @BeforeEach
    void fillDatabase() {
        app = connect(1);
        other = connect(2);
        run(
                app,
                "create table t (id int primary key, n int)",
                "insert into t values (1, 1), (2, 1)",
                "select lo_from_bytea(7, '1')");
    }

    /// Both clocks are within `clock.max_error`.
    private void letOtherClockLead() {
        world.node(1).clock().setOffset(-240);
        world.node(2).clock().setOffset(240);
        world.node(3).clock().setOffset(240);
        pass(1);
    }

    private String export(SqlConnection from) {
        return on(from.process(), () -> from.execute("select pg_export_snapshot()"))
                .rows()
                .getFirst()
                .getFirst();
    }

    private List<Long> readIn(String snapshot) {
        return run(app, BEGIN, "set transaction snapshot '" + snapshot + "'", "select n from t");
    }

    @Test
    void aNodeWithASlowClockImportsTheSnapshotOfAFastOne() {
        letOtherClockLead();
        run(other, "update t set n = 2", BEGIN);
        String snapshot = export(other);
        run(other, "update t set n = 3", "commit");

        assertThat(readIn(snapshot)).containsExactly(2L, 2L);
    }

    @Test
    void aNodeWithASlowClockReadsAnObjectAsItWasOpened() {
        letOtherClockLead();
        run(other, "select 1 from lo_put(7, 0, '2')");
        run(app, "begin", "select lo_open(7, 262144)");
        run(other, "select 1 from lo_put(7, 0, '3')");

        assertThat(run(app, "select encode(loread(0, 1), 'escape')::int")).containsExactly(2L);
    }

    @ParameterizedTest
    @ValueSource(strings = {"7FFFFFFF-00000000-1", "00000000-00000000-1", "00000003-0000001B-1"})
    void anIdentifierThatNoNodeHasGivenIsRefused(String snapshot) {
        assertThatThrownBy(() -> readIn(snapshot))
                .hasMessage("invalid snapshot identifier: \"" + snapshot + "\"");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"select from t where id = 2 for update", "update t set n = 3 where id = 2"})
    void aLockDoesNotMoveASnapshotThatWasExported(String locking) {
        run(other, BEGIN);
        var _ = export(other);
        run(app, "update t set n = 2");

        assertThatThrownBy(() -> run(other, locking))
                .isInstanceOfSatisfying(
                        SqlException.class,
                        error -> assertThat(error.state().code()).isEqualTo("40001"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"lock t in access share mode", "select from t where id = 2 for key share"})
    void aWeakLockLeavesTheExporterItsRows(String locking) {
        run(other, BEGIN);
        var _ = export(other);
        run(app, "update t set n = 2");

        assertThat(run(other, locking, "select n from t")).containsExactly(1L, 1L);
    }

    @Test
    void aDumpLocksATableThatAnotherHasLockedSinceItsExport() {
        run(other, BEGIN + ", read only");
        var _ = export(other);
        run(app, "begin", "lock t", "update t set n = 2", "commit");

        assertThat(run(other, "lock t in access share mode", "select n from t"))
                .containsExactly(1L, 1L);
    }

    @Test
    void aTimeoutEndsTheWaitForASnapshotAndNoTimestampHasMoved() {
        var ahead = HybridTime.ofMillis(world.node(1).clock().wallMillis() + 20_000);
        String digits = HexFormat.of().withUpperCase().toHexDigits(ahead.value());
        String snapshot = digits.substring(0, 8) + "-" + digits.substring(8) + "-1";
        run(app, "set statement_timeout = 200");

        assertThatThrownBy(() -> readIn(snapshot)).hasMessageContaining("statement timeout");
        assertThat(export(other)).isLessThan(snapshot);
    }

    @Test
    void aSnapshotThatALockHasMovedIsExportedAsItIsNow() {
        run(other, BEGIN, "select n from t where id = 1");
        run(app, "update t set n = 2 where id = 2");
        assertThat(run(other, "select n from t where id = 2 for update")).containsExactly(2L);

        assertThat(readIn(export(other))).containsExactly(1L, 2L);
    }

    @Test
    void aFunctionOpensAnObjectInItsOwnSnapshotAndNotInThatOfItsCaller() {
        run(
                app,
                """
                create function open_late() returns int language plpgsql as
                $$begin perform pg_sleep(1); return (select lo_open(7, 262144) from t limit 1); end$$\
                """);
        other.process()
                .startThread(
                        0,
                        () -> {
                            other.process().sleep(500);
                            other.execute("select lo_put(7, 0, '2')");
                        },
                        () -> {});
        run(app, "begin", "select open_late() from t");
        run(other, "select 1 from lo_put(7, 0, '3')");

        assertThat(run(app, "select encode(loread(0, 1), 'escape')::int")).containsExactly(2L);
    }
}
