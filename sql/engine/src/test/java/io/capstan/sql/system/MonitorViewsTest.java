package io.capstan.sql.system;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.sql.session.TestDatabase;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class MonitorViewsTest {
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
