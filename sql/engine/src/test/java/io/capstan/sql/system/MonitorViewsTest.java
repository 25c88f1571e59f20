package io.capstan.sql.system;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.sql.session.TestDatabase;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class MonitorViewsTest {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "sent_lsn - replay_lsn",
                "coalesce(sent_lsn, '0/0') - '0/1'",
                "max(sent_lsn) - '0/1'",
                "'0/A'::pg_lsn - replay_lsn",
                "pg_wal_lsn_diff(sent_lsn, replay_lsn)",
                "greatest(sent_lsn, pg_current_wal_lsn()) - '0/1'",
                "case when sent_lsn > pg_current_wal_lsn() then sent_lsn else pg_current_wal_lsn() end - replay_lsn"
            })
    void monitorsComputeWithPositionsThatAreText(String lag) {
        var db = new TestDatabase();
        db.execute(
                "create view lags as select "
                        + lag
                        + " as bytes from (select sent_lsn, replay_lsn from pg_stat_replication union select '0/A', '0/1') s group by sent_lsn, replay_lsn");
        assertThat(db.rows("table lags")).containsExactly("9");
        assertThat(db.rows(db.rows("select pg_get_viewdef('lags')").getFirst()))
                .containsExactly("9");
    }

    @Test
    void otherTextsCannotBeSubtracted() {
        assertThat(new TestDatabase().outcome("select state - '0/0' from pg_stat_replication"))
                .isEqualTo("42883");
    }

    @Test
    void onlyMonitorsListTheLog() {
        var db = new TestDatabase();
        db.execute("create role clerk; create role watcher in role pg_monitor");
        assertThat(db.outcome("set role clerk; select pg_ls_waldir()")).isEqualTo("42501");
        assertThat(db.outcome("set role watcher; select pg_ls_waldir()")).isEqualTo("SELECT 0");
    }

    @Test
    void toolsFindTheTypesAndSettingsThatTheyName() {
        var db = new TestDatabase();
        assertThat(db.rows("select null::pg_catalog.\"anyarray\" is null")).containsOnly("t");
        assertThat(db.rows("select pg_typeof(array[1]::anyarray)")).containsOnly("integer[]");
        assertThat(db.outcome("select 1::anyarray")).isEqualTo("42846");
        assertThat(db.rows("select current_setting('autovacuum_naptime')::interval"))
                .containsOnly("00:01:00");
    }

    @Test
    void theSqlOfAViewAddsNoNodesToItsTree() {
        var db = new TestDatabase();
        db.execute("create view v as select ((1)) a, '({}( :resno 2' b");
        assertThat(db.rows("select ev_action from pg_rewrite").getFirst())
                .contains(" :sql select (\\(1)) a, '(\\\\{\\}( \\:resno 2' b :");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "blks_hit / (blks_hit + blks_read)",
                "xact_commit / (xact_commit + xact_rollback)",
                "tup_fetched / tup_returned",
                "tup_inserted / (tup_inserted + tup_updated + tup_deleted)",
                "temp_bytes / temp_files",
                "active_time / sessions"
            })
    void aRatioOfWhatWasNotCountedIsNull(String ratio) {
        assertThat(new TestDatabase().rows("select " + ratio + " is null from pg_stat_database"))
                .containsOnly("t");
    }
}
