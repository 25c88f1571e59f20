package io.capstan.sql.table;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.Bytes;
import io.capstan.sql.error.Notice;
import io.capstan.sql.layout.StorageKeys;
import io.capstan.sql.schema.CatalogCodec;
import io.capstan.sql.schema.IndexDefinition;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.session.TestDatabase;
import io.capstan.sql.store.KvPage;
import io.capstan.sql.store.KvScan;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// CHECK and REINDEX on storage whose keys were changed behind the engine's back.
class DamagedStorageTest {
    private static final String KEYSPACE = "sql.capstan";

    private final TestDatabase db = new TestDatabase();

    @BeforeEach
    void createTables() {
        db.execute(
                """
                create table p (id int primary key, code int unique, tag text);
                create index tags on p (lower(tag)) where id > 1;
                create table c (id int primary key, p int references p, code int references p (code));
                insert into p values (1, 10, 'a'), (2, 20, 'B'), (3, 30, null);
                insert into c values (1, 1, 10), (2, 2, null), (3, null, 30)
                """);
    }

    @Test
    void intactTablesOfEveryKindHaveNoProblems() {
        db.execute(
                "create table q (a int primary key) with (replication = quorum, conflict = lww)");
        db.execute("insert into q values (1)");
        db.execute(
                """
                create table h (a numeric, b text unique nulls not distinct) with (shards = 2);
                insert into h values (1.50, null), (0, 'x'); create index on h (a desc);
                alter table h add check (a > 1) not valid, add d int not null default 4
                """);
        assertThat(db.rows("check (verbose) database")).isEmpty();
        assertThat(db.notices())
                .extracting(Notice::message)
                .endsWith("checked 4 tables: 25 rows and index entries");
    }

    @Test
    void aLostRowLeavesSurplusEntriesAndOrphans() {
        deleteFirst(table("p").storage().id());
        assertThat(problems())
                .containsExactly(
                        "p_code_key|surplus entry|1",
                        "index of the referenced key (id)|surplus entry|1",
                        "c_p_fkey|missing parent|1",
                        "c_code_fkey|missing parent|1");
        followAdvice();
        db.execute("insert into p values (1, 10)");
        assertThat(problems()).isEmpty();
    }

    @Test
    void disabledTriggersHideNoOrphanAndDamageNoIndex() {
        db.execute("alter table c disable trigger all; insert into c values (4, 9, 10)");
        assertThat(problems()).containsExactly("c_p_fkey|missing parent|1");
    }

    @Test
    void theAdviceRepairsEveryIndex() {
        damageAllIndexes();
        assertThat(db.rows("check table p"))
                .hasSize(3)
                .contains("public.p|tags|missing entry|1|row (id)=(2)|REINDEX INDEX public.tags");
        followAdvice();
        assertThat(problems()).isEmpty();
        assertThat(db.outcome("delete from p where id = 1")).isEqualTo("23503");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "reindex database",
                "reindex (verbose) database capstan",
                "reindex schema public",
                "begin isolation level serializable; reindex table p; reindex table c; commit",
                "reindex index p_pkey; reindex index p_code_key; reindex index tags; reindex table c"
            })
    void reindexRepairs(String statement) {
        damageAllIndexes();
        db.execute(statement);
        assertThat(problems()).isEmpty();
    }

    @Test
    void duplicatesAreFoundWithOrWithoutAnEntry() {
        db.execute("delete from c");
        deleteFirst(storageOf("p_code_key"));
        db.execute("insert into p values (4, 10)");
        assertThat(db.rows("check table p").getFirst())
                .contains("duplicate key|1|(code)=(10) in row (id)=(1)");
        deleteFirst(storageOf("p_code_key"));
        assertThat(problems()).contains("p_code_key|duplicate key|1");
        assertThat(db.outcome("reindex table p")).isEqualTo("23505");
        db.execute("delete from p where id = 4; reindex table p");
        assertThat(problems()).isEmpty();
    }

    @Test
    void rowsThatBreakConstraintsAreNamedAndDoNotStopReindex() {
        db.execute("create table t (a int unique, b int); insert into t values (null, 0)");
        KvPage.Entry row = scan(StorageKeys.prefix(table("t").storage().id())).getFirst();
        db.execute("delete from t; alter table t alter a set not null, add check (1 / b > 0)");
        db.store().put(KEYSPACE, row.key(), row.value(), null);
        db.execute("reindex table t");
        db.store().put(KEYSPACE, row.key().concat(Bytes.utf8("x")), Bytes.utf8("junk"), null);
        assertThat(problems())
                .containsExactly(
                        "t|unreadable row|1", "a|null value|1", "t_b_check|failed check|1");
    }

    @Test
    void aWriterWaitsForReindexAndThenWritesTheNewIndex() {
        db.execute("begin; reindex table p");
        var insert = db.connect().blockedOutcome("insert into p values (4, 40, 'd')");
        db.execute("commit");
        assertThat(insert.join()).isEqualTo("INSERT 0 1");
        assertThat(problems()).isEmpty();
    }

    @Test
    void aWriterOfTheOldIndexDoesNotCommit() {
        TestDatabase writer = db.connect();
        writer.execute("begin; insert into p values (4, 40, 'd')");
        db.store().loseLocks();
        db.execute("reindex table p");
        assertThat(writer.outcome("commit")).isEqualTo("40001");
        assertThat(problems()).isEmpty();
    }

    @Test
    void wrongObjectsAreRefused() {
        assertThat(db.outcome("reindex index p")).isEqualTo("42809");
        assertThat(db.outcome("reindex table tags")).isEqualTo("42809");
        assertThat(db.outcome("reindex index nothing")).isEqualTo("42P01");
        assertThat(db.outcome("reindex schema nothing")).isEqualTo("3F000");
        assertThat(db.outcome("reindex database postgres")).isEqualTo("0A000");

        assertThat(db.outcome("check table nothing")).isEqualTo("42P01");
    }

    private List<String> problems() {
        return db.execute("check database").rows().stream()
                .map(row -> row.get(1) + "|" + row.get(2) + "|" + row.get(3))
                .toList();
    }

    private void followAdvice() {
        db.execute("check database").rows().stream()
                .map(row -> Objects.requireNonNull(row.getLast()))
                .filter(advice -> advice.startsWith("REINDEX"))
                .forEach(db::execute);
    }

    private void damageAllIndexes() {
        for (String name : List.of("p", "c"))
            table(name).storageIds().stream().skip(1).forEach(this::deleteFirst);
    }

    private void deleteFirst(int storageId) {
        db.store().delete(KEYSPACE, scan(StorageKeys.prefix(storageId)).getFirst().key(), null);
    }

    private int storageOf(String index) {
        return table("p").indexes().stream()
                .filter(found -> found.name().equals(index))
                .mapToInt(IndexDefinition::storageId)
                .sum();
    }

    private TableDefinition table(String name) {
        for (KvPage.Entry entry : scan(StorageKeys.CATALOG_ENTRIES))
            if (CatalogCodec.decode(entry.value()) instanceof TableDefinition table
                    && table.name().equals(name)) return table;
        throw new AssertionError(name);
    }

    private List<KvPage.Entry> scan(Bytes prefix) {
        return db.store().scan(KvScan.ofPrefix(KEYSPACE, prefix, 100), null).entries();
    }
}
