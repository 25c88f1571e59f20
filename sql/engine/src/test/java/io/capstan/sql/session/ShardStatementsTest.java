package io.capstan.sql.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.Bytes;
import io.capstan.sql.api.PreparedStatement;
import io.capstan.sql.type.SqlType;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// SPLIT AT, SHOW RANGES and the sizes of tables.
class ShardStatementsTest {
    private final TestDatabase db = new TestDatabase();

    @BeforeEach
    void createTable() {
        db.execute(
                "create table t (a int, b text, c date, primary key (a, b));"
                        + " create index by_c on t (c desc, lower(b))");
    }

    private List<String> bounds(String relation) {
        return db.execute("show ranges from " + relation).rows().stream()
                .map(row -> row.get(0) + " to " + row.get(1))
                .toList();
    }

    @Test
    void aTableSplitsAtPrefixesOfItsKeyAndShowsThemAsValues() {
        db.execute("alter table t split at values (20), (-3), (20)");
        db.execute("alter table t split at values (20, 'it''s')");
        assertThat(bounds("table t"))
                .containsExactly(
                        "null to (-3)",
                        "(-3) to (20)",
                        "(20) to (20, 'it''s')",
                        "(20, 'it''s') to null");
        assertThat(bounds("index t_pkey")).isEqualTo(bounds("table t"));
        assertThat(bounds("index by_c")).containsExactly("null to null");
    }

    @Test
    void anIndexSplitsInItsOwnOrderAndOnExpressions() {
        db.execute("alter index by_c split at values ('2020-01-01', 'x'), ('2024-01-01', null)");
        assertThat(bounds("index by_c"))
                .containsExactly(
                        "null to ('2024-01-01', NULL)",
                        "('2024-01-01', NULL) to ('2020-01-01', 'x')",
                        "('2020-01-01', 'x') to null");
    }

    @Test
    void theKeysCanComeFromAQueryOrFromParameters() {
        db.execute("alter table t split at select 10 * generate_series(1, 2)");
        PreparedStatement split = db.prepare("alter table t split at values ($1)");
        assertThat(split.parameterTypes()).containsExactly(SqlType.INT4);
        db.execute(split, 30L);
        assertThat(bounds("table t")).hasSize(4).endsWith("(30) to null");
    }

    @Test
    void aBoundInsideAValueEndsInHexadecimal() {
        db.execute("alter table t split at values (7, 'Rome')");
        var shards = db.store().shards();
        Bytes bound = shards.list("sql.capstan").getLast().range().from();
        shards.add("sql.capstan", bound.slice(0, bound.length() - 4));
        assertThat(bounds("table t")).contains("(7) + 0x0152 to (7, 'Rome')");
    }

    @Test
    void aKeyValueTableSplitsAtItsKey() {
        db.store().createKeyspace("files", Map.of("partitioning", "range"));
        db.execute("alter table files split at values ('m')");
        assertThat(bounds("table files")).containsExactly("null to 0x6d", "0x6d to null");
    }

    @Test
    void oneBadKeyPreventsAllSplits() {
        assertThat(db.outcome("alter table t split at values (1), ('x')")).isEqualTo("22P02");
        assertThat(db.error("alter table t split at values (true)").getMessage())
                .contains("column \"a\" is of type integer");
        assertThat(db.error("alter table t split at values (1, 'x', 2)").detail())
                .isEqualTo("The key is (a, b).");
        assertThat(db.outcome("alter table t split at values (default)")).isEqualTo("42601");
        assertThat(db.outcome("alter table t split at values (1, repeat('x', 70000))"))
                .isEqualTo("54000");
        assertThat(db.outcome("alter table t split at select generate_series(1, 1001)"))
                .isEqualTo("54000");
        assertThat(bounds("table t")).hasSize(1);
    }

    @Test
    void onlyOrderedKeysSplitAndNotInATransaction() {
        db.execute(
                "create table h (id int primary key) with (shards = 2); create table heap (id int);"
                        + " create table q (id int primary key) with (replication = 'quorum',"
                        + " conflict = 'lww'); create view v as select 1");
        assertThat(db.error("alter table h split at values (1)").detail()).contains("hashes");
        assertThat(db.error("alter table q split at values (1)").detail())
                .contains("keeps the shards");
        assertThat(db.outcome("alter table heap split at values (1)")).isEqualTo("55000");
        assertThat(db.outcome("alter table v split at values (1)")).isEqualTo("42809");
        assertThat(db.outcome("alter index t split at values (1)")).isEqualTo("42809");
        assertThat(db.outcome("show ranges from table nothing")).isEqualTo("42P01");
        assertThat(db.outcome("begin; alter table t split at values (1)")).isEqualTo("25001");
    }

    @Test
    void theSizeOfATableIsThatOfItsRowsAndItsIndexes() {
        db.execute("insert into t values (1, 'x', null); create table other as select 1");
        assertThat(
                        db.rows(
                                "select pg_relation_size('t') = pg_table_size('t'),"
                                        + " pg_indexes_size('t') = pg_relation_size('by_c'),"
                                        + " pg_table_size('t') + pg_indexes_size('t') ="
                                        + " pg_total_relation_size('t'), pg_table_size('t') > 0,"
                                        + " pg_indexes_size('t') > 0, pg_relation_size('t_pkey'),"
                                        + " pg_database_size('capstan') >"
                                        + " pg_total_relation_size('t'), pg_table_size(1)"))
                .containsExactly("t|t|t|t|t|0|t|NULL");
        assertThat(db.rows("select pg_database_size(oid) > 0 from pg_database order by datname"))
                .containsExactly("t", "f");
        assertThat(db.outcome("select pg_database_size('nothing')")).isEqualTo("3D000");
    }
}
