package io.capstan.sqlsim;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A replay that lasts longer than old versions are kept.
@Tag("slow")
class LongReplayTest extends TentativeCases {
    private static final int RECORDS = 40;

    @BeforeEach
    void keepVersionsBriefly() {
        var _ =
                on(
                        there.process(),
                        () -> {
                            there.process()
                                    .client()
                                    .alterTable("sql.capstan", Map.of("version_age", "10s"));
                            return true;
                        });
    }

    @Test
    void aSideKeepsItsBaseThoughItsReplicaNeedsASnapshot() {
        cut();
        for (int i = 0; i < 3; i++) run(here, "insert into t (n) select 0 from pg_sleep(11)");
        for (int round = 0; round < 20; round++) {
            run(
                    there,
                    "do $$ begin for i in 1..1000 loop update t set n = n + 1 where id = 1; commit; end loop; end $$");
            pass(3);
        }
        heal();
        pass(10);
        cut();

        assertThat(rows(here, "select count(*), max(n) from t")).isEqualTo("5|10");
    }

    @Test
    void aSideGoesOnAfterAFurtherCut() {
        cut();
        for (int i = 0; i < RECORDS; i++) run(here, "insert into t (n) select 0 from pg_sleep(11)");
        heal();
        for (int second = 0; second < 350; second += 5) {
            run(there, "update t set n = n + 1 where id = 1");
            pass(5);
        }
        assertThat(rows(there, "select state from capstan_sides where side = 'n1'"))
                .isEqualTo("replaying");
        cut();

        assertThat(rows(here, "select count(*) from t where n = 0")).isEqualTo("" + RECORDS);
    }
}
