package io.capstan.sql.table;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.sql.session.TestDatabase;
import io.capstan.sql.store.Keyspace;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/// The options `placement` and `leader_preference`.
class TablePlacementTest {
    private static final String OPTIONS = "select reloptions from pg_class where relname = 't'";
    private final TestDatabase db = new TestDatabase();

    @Test
    void aPlacedTableSharesItsKeyspaceWithNoOther() {
        db.execute("create table t () with (replicas = 5, placement = 'region=eu,region=us')");
        db.execute("create table u () with (replicas = 5); create table v ()");
        db.execute("alter table v set (replicas = 5)");
        assertThat(placements()).containsExactly("", "", "placement=region=eu,region=us");
        assertThat(db.rows(OPTIONS))
                .containsExactly("{replicas=5,\"placement=region=eu,region=us\"}");
        assertThat(db.notices().getFirst().message()).contains("placement=region=eu");
    }

    @Test
    void onlyTheFirstPlacementCopiesTheRows() {
        db.execute("create table t (id int primary key); insert into t values (1)");
        db.execute("alter table t set (placement = 'region=eu', fillfactor = 70)");
        List<Keyspace> keyspaces = db.store().keyspaces();
        db.execute("alter table t set (leader_preference = 'region=eu,zone=a')");
        db.execute("alter table t reset (placement, fillfactor)");
        assertThat(db.store().keyspaces()).isEqualTo(keyspaces);
        assertThat(placements()).containsExactly("", "leader_preference=region=eu,zone=a");
        assertThat(db.rows(OPTIONS)).containsExactly("{\"leader_preference=region=eu,zone=a\"}");
        assertThat(db.rows("table t")).containsExactly("1");
    }

    @Test
    void aTableThatLeavesAPlacedDatabaseTakesThePlacementAlong() {
        db.execute("create table t ()");
        db.store().shards().place("sql.capstan", new TreeMap<>(Map.of("placement", "region=eu")));
        db.execute("alter table t reset (placement)");
        db.execute("alter table t set (replicas = 5)");
        assertThat(placements()).containsExactly("placement=region=eu", "placement=region=eu");
        assertThat(db.rows(OPTIONS)).containsExactly("{replicas=5,placement=region=eu}");
    }

    @Test
    void whatCannotBeDoneAtOnceOrUndoneIsRefused() {
        assertThat(db.outcome("create table t () with (placement = 'eu')")).isEqualTo("22023");
        db.execute("create table t () with (placement = 'region=eu')");
        assertThat(
                        List.of(
                                "alter table t set (replicas = 1, placement = 'region=us')",
                                "alter table t set (placement = 'region=us'), add n int",
                                "alter table t reset (placement), add n int",
                                "alter table t reset (placement, replicas)"))
                .allSatisfy(sql -> assertThat(db.outcome(sql)).isEqualTo("0A000"));
        assertThat(db.outcome("begin; alter table t reset (placement)")).isEqualTo("25001");
        assertThat(placements()).containsExactly("", "placement=region=eu");
    }

    private List<String> placements() {
        return db.store().keyspaces().stream()
                .map(keyspace -> db.store().shards().placement(keyspace.name()).toString())
                .toList();
    }
}
