package io.capstan.sqlsim;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.format.Feature;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Indexes of available tables that search by several columns beside the primary key.
@Tag("slow")
class TyingIndexesTest extends AvailableCases {
    private static final String FILL =
            "insert into t select g, 1, g from generate_series(1, 300) g";
    private static final String CONVERT = "alter table t set (replication = multi_primary)";

    @Override
    void startNodes() {}

    @Override
    @BeforeEach
    void connect() {
        startWorld();
        raiseVersion(startProcess(3), Feature.TYING_INDEXES.since() - 1);
        super.connect();
    }

    private void upgrade() {
        raiseVersion(here.process(), Feature.TYING_INDEXES.since());
    }

    private boolean readsOneRow() {
        String query = "select id from t where a = 1 and b = 200";
        run(here, "analyze t");
        assertThat(rows(here, query)).isEqualTo("200");
        String plan = rows(here, "explain analyze " + query);
        return !plan.contains("Filter");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "alter table t add unique (a, b); " + CONVERT,
                CONVERT + "; create unique index on t (a, b)",
                CONVERT
                        + "; create unique index i on t (a, b); alter table t add constraint k unique using index i",
                CONVERT + "; alter table t add check (a <= b); create index on t (a, b)",
                "create index on t (a, b); "
                        + CONVERT
                        + "; alter table t set (tied = 'a, b'); alter table t rename a to c; alter table t rename c to a",
                "drop table t; create table t (id int primary key, a int, b int, unique (a, b)) with (replication = quorum); "
                        + FILL
            })
    void aLookupByTiedColumnsReadsOneRow(String statements) {
        upgrade();
        run(here, "create table t (id int primary key, a int, b int)", FILL);
        run(here, statements.split("; "));
        assertThat(readsOneRow()).isTrue();
        run(
                there,
                "update t set b = 400 where id = 7",
                "update t set a = 2 where id = 7",
                "reindex table t");
        pass(1);
        assertEverywhere("select id from t where a = 2 and b = 400", "7");
        assertEverywhere("select id from t where a = 1 and b in (7, 400)", "");
    }

    @Test
    void aKeyOfAnEarlierReleaseKeepsItsEntriesUntilItIsAddedAgain() {
        create("a int, b int, constraint k unique (a, b)", "", FILL);
        assertFails("0A000", "alter table t set (tied = 'a, b')");
        upgrade();
        run(here, "reindex table t", "alter table t add c int");
        assertThat(readsOneRow()).isFalse();
        run(here, "alter table t drop constraint k, add constraint k unique (a, b)");
        assertThat(readsOneRow()).isTrue();
    }

    @Test
    void anIndexAloneTiesNothing() {
        upgrade();
        create("a int, b int", "", "create index on t (a, b)", FILL);
        apart("update t set a = 5 where id = 1", "update t set b = 6 where id = 1");
        assertEverywhere("select id from t where a = 5 and b = 6", "1");
    }

    @Test
    void anIndexKeepsTheTieThatItReliesOn() {
        upgrade();
        create("a int, b int, constraint c check (a <= b)", "", "create index on t (a, b)", FILL);
        run(here, "alter table t drop constraint c");
        pass(2);
        apart("update t set a = 5 where id = 1", "update t set b = 6 where id = 1");
        assertEverywhere("select a, b from t where id = 1", "1|6");
        assertEverywhere("select id from t where a = 1 and b = 6 order by id", "1 6");
    }
}
