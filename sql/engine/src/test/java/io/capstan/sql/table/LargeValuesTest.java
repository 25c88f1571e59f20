package io.capstan.sql.table;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.Bytes;
import io.capstan.sql.layout.ChunkedValue;
import io.capstan.sql.layout.LargeObject;
import io.capstan.sql.layout.StorageKeys;
import io.capstan.sql.schema.AccessList;
import io.capstan.sql.session.TestDatabase;
import io.capstan.sql.store.KvCursor;
import io.capstan.sql.store.KvPage;
import io.capstan.sql.store.KvScan;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class LargeValuesTest {
    private final TestDatabase db = new TestDatabase();

    @BeforeEach
    void storeTwoValuesOfFourChunks() {
        db.execute(
                "set capstan.chunk_threshold = '1kB'; create table t (id int primary key, n int, body text)");
        db.execute("insert into t values (1, 0, repeat('a', 4000)), (2, 0, repeat('b', 4000))");
    }

    private List<Bytes> chunks() {
        var all =
                new KvScan(
                        "sql.capstan",
                        StorageKeys.prefix(StorageKeys.chunksOf(0)),
                        Bytes.EMPTY,
                        4096,
                        null);
        return new KvCursor(scan -> db.store().scan(scan, null), all)
                .readAll().stream().map(KvPage.Entry::key).toList();
    }

    private long chunksReadBy(String sql) {
        long before = db.store().uncheckedReads;
        db.execute(sql);
        return db.store().uncheckedReads - before;
    }

    @Test
    void aStatementReadsOnlyTheValuesThatItUses() {
        for (String sql :
                List.of(
                        "select id from t where body is not null",
                        "select n from t for update",
                        "update t set n = 1",
                        "insert into t values (1) on conflict (id) do update set n = 2",
                        "create index on t (n)",
                        "analyze t",
                        "select id from (select * from t offset 0) s"))
            assertThat(chunksReadBy(sql)).as(sql).isZero();
        assertThat(chunksReadBy("select body, md5(body) from t order by n + id limit 1"))
                .isEqualTo(4);
        assertThat(chunksReadBy("delete from t")).isZero();
        assertThat(chunks()).isEmpty();
    }

    @Test
    void aJoinDoesNotReadTheValuesOfARowForEachOfItsPartners() {
        db.execute(
                "reset all; create table u as select repeat('a', 140 * 65536)::bytea a, repeat('b', 140 * 65536)::bytea b");
        assertThat(
                        chunksReadBy(
                                "select get_byte(a, i), get_byte(b, i) from u, generate_series(1, 20) i"))
                .isEqualTo(3 * 140);
    }

    @Test
    void theBytesOfAValueAreKnownWithoutItsChunks() {
        db.execute(
                "create table u as select repeat('é', 2000) body, repeat('b', 3000)::bytea scan");
        String sizes = "select octet_length(body), octet_length(scan), length(scan) from u";
        assertThat(db.rows(sizes)).containsExactly("4000|3000|3000");
        assertThat(chunksReadBy(sizes)).isZero();
        assertThat(db.rows("select length(body) from u")).containsExactly("2000");
    }

    @Test
    void aQueryForThePagesOfOneObjectReadsNoOther() {
        db.execute(
                "select lo_from_bytea(i, repeat('x', i * 1000)::bytea) from generate_series(1, 9) i");
        String size = "select sum(length(data)) from pg_largeobject ";
        assertThat(chunksReadBy(size + "where loid = 5")).isEqualTo(1);
        assertThat(db.rows(size + "where loid in (5, 6, 77)")).containsExactly("11000");
        assertThat(db.rows(size + "join t on loid = id::oid")).containsExactly("3000");
        assertThat(db.rows(size)).containsExactly("45000");
    }

    @Test
    void anUnchangedValueKeepsItsChunks() {
        List<Bytes> before = chunks();
        db.execute(
                "create function touch() returns trigger language plpgsql as 'begin new.n = 7; return new; end'");
        db.execute("create trigger touch before update on t for each row execute function touch()");
        db.execute("update t set n = 1; update t set body = repeat('a', 4000) where id = 1");
        assertThat(chunks()).hasSize(8).isEqualTo(before);
    }

    @Test
    void chunksGoWithTheirValueColumnOrTable() {
        db.execute(
                "update t set id = 3 - id + 10; begin; savepoint s; delete from t; rollback to s; commit");
        assertThat(db.rows("select id, left(body, 1), length(body) from t"))
                .containsExactly("11|b|4000", "12|a|4000");
        db.execute("alter table t drop body; update t set n = 1 where id = 11");
        assertThat(chunks()).hasSize(4);
        db.execute("drop table t");
        db.execute("vacuum");
        assertThat(chunks()).isEmpty();
    }

    @Test
    void aWriterThatHasWaitedReadsTheNewValue() {
        TestDatabase other = db.connect();
        db.execute("begin; update t set body = repeat('c', 3000) where id = 1");
        var waiting = other.blockedOutcome("update t set n = length(body)");
        db.execute("commit");
        assertThat(waiting.join()).isEqualTo("UPDATE 2");
        assertThat(db.rows("select n from t")).containsExactly("3000", "4000");
    }

    @Test
    void aDeferredTriggerSeesADeletedValue() {
        db.execute(
                "create table log (body text); create function keep() returns trigger language plpgsql as 'begin insert into log values (old.body); return null; end'");
        db.execute(
                "create constraint trigger keep after delete on t initially deferred for each row execute function keep()");
        db.execute("begin; insert into t values (3, 0, repeat('c', 2000)); delete from t; commit");
        assertThat(db.rows("select sum(length(body)) from log")).containsExactly("10000");
        assertThat(chunks()).hasSize(10);
    }

    @Test
    void aCascadeComputesOnlyOneBatchOfLargeRowsAtATime() {
        db.execute(
                "reset all; create table u (id int references t on update cascade check (id < 9), body text, head text generated always as (left(body, 3)) stored)");
        db.execute("insert into u select 1, repeat('x', 32 * 65536) from generate_series(1, 3)");
        long before = db.store().uncheckedReads;

        assertThat(db.outcome("update t set id = 9, body = '' where id = 1")).isEqualTo("23514");

        assertThat(db.store().uncheckedReads - before).isEqualTo(32);
        db.execute("update t set id = 8 where id = 1");
        assertThat(db.rows("select count(*) from u where id = 8")).containsExactly("3");
    }

    @Test
    void theCheckFinishesOneLargeRowBeforeItReadsTheNext() {
        db.execute(
                "reset all; create table u (body text check (body <> '')); create index on u (length(body))");
        db.execute("insert into u select repeat('x', 32 * 65536) from generate_series(1, 9)");

        assertThat(chunksReadBy("check table u"))
                .as("for the checksum, and for all expressions")
                .isEqualTo(2 * 9 * 32);
        assertThat(db.rows("check table u")).isEmpty();
    }

    @Test
    void aLoadAndAConversionKeepTheValues() {
        db.execute(
                "reset all; create table u as select i, repeat(i || 'é', 500000) body from generate_series(1, 3) i; alter table u add primary key (i)");
        db.execute("alter table u set (partitioning = 'directory')");
        assertThat(db.rows("select count(*) from u where body = repeat(i || 'é', 500000)"))
                .containsExactly("3");
        assertThat(db.error("alter table u set (partitioning = 'hash')").detail())
                .contains("hashed table");
        db.execute("alter table t set (partitioning = 'hash')");
        assertThat(db.rows("select length(body) from t")).containsExactly("4000", "4000");
        assertThat(db.rows("check database")).isEmpty();
    }

    @Test
    void aRowIsRefusedWithTheReasonWhereThereAreNoChunks() {
        db.execute(
                "create table q (id int primary key, body text) with (replication = 'quorum', conditional = 'on', conflict = 'lww')");
        assertThat(db.error("insert into q values (1, repeat('x', 1100000))").detail())
                .contains("without isolation");
        db.store().setClusterVersion(13);
        assertThat(db.outcome("insert into t values (3, 0, repeat('x', 1100000))"))
                .isEqualTo("0A000");
        assertThat(chunks()).hasSize(8);
    }

    @Test
    void duringAnUpgradeNothingIsStoredThatAnOlderNodeCannotRead() {
        var old = new TestDatabase();
        old.store().setClusterVersion(13);
        old.execute("create table t (body text)");
        old.execute("insert into t values (repeat('x', 4000)); create table loaded as table t");
        for (String sql :
                List.of(
                        "update t set body = repeat(body, 300)",
                        "create table u as select repeat(body, 300) from t",
                        "alter table t alter body type text using repeat(body, 300)",
                        "select lo_creat(-1)",
                        "select lo_from_bytea(5, 'a')",
                        "create view v as select xmin as version from t",
                        "create database swedish locale 'sv_SE.UTF-8'"))
            assertThat(old.outcome(sql)).as(sql).isEqualTo("0A000");
        assertThat(old.rows("table pg_largeobject_metadata")).isEmpty();
        assertThat(old.store().get("sql.capstan", StorageKeys.CATALOG_HISTORY, null)).isNull();
        var rows = new KvScan("sql.capstan", StorageKeys.prefix(1), Bytes.EMPTY, 4096, null);
        assertThat(new KvCursor(scan -> old.store().scan(scan, null), rows).readAll())
                .hasSize(2)
                .allMatch(row -> row.value().hex().equals("0101a11f" + "78".repeat(4000)));
    }

    @Test
    void damagedChunksAreAnErrorAndTheCheckNamesThem() {
        db.store().put("sql.capstan", chunks().getFirst(), Bytes.utf8("x".repeat(1024)), null);
        db.store().put("sql.capstan", chunks().getLast().prefixEnd(), Bytes.utf8("x"), null);
        assertThat(db.outcome("select body from t")).isEqualTo("XX001");
        assertThat(db.rows("check table t").toString()).contains("unreadable row", "surplus chunk");
    }

    @Test
    void anObjectThatIsOpenForReadingStaysAsItWas() {
        db.execute("select lo_from_bytea(5, 'abcd')");
        db.execute("begin; select loread(lo_open(5, 262144), 2)");
        db.connect().execute("select lo_put(5, 0, 'wxyz'), lo_unlink(5)");
        assertThat(db.rows("select encode(loread(0, 9), 'escape')")).containsExactly("cd");
        assertThat(chunks()).hasSize(8);
    }

    @Test
    void theStoredBytesNeverChange() {
        Bytes place = ChunkedValue.placeOf("sql.shop", StorageKeys.prefix(0x4001));
        var value =
                new ChunkedValue(
                        place,
                        Bytes.utf8("id"),
                        3,
                        9,
                        5,
                        ChunkedValue.checksumOf(Bytes.utf8("123456789")));
        assertThat(ChunkedValue.row(List.of(value), Bytes.wrap(new byte[] {1, 3, 0})).hex())
                .isEqualTo("020a026964030905e3069283010300");
        assertThat(value.keys().getLast().hex()).isEqualTo("40004001696400000001");
        var object =
                new LargeObject(7, 9, Bytes.utf8("r"), new AccessList(0, 0, 0, "a", false, null));
        assertThat(
                        Stream.of(LargeObject.key(7), object.encode(), object.chunkKey(1))
                                .map(Bytes::hex))
                .containsExactly(
                        "00000bb300000007", "01090172000001610000", "40000bb30000000700000001");
    }

    @Test
    void aStatementCannotReadALargeObjectOfWhichItHasOverwrittenTooMuch() {
        var session = new TestDatabase();
        session.execute("select lo_from_bytea(7, repeat('a', 2000000)::bytea)");
        assertThat(session.outcome("select lo_put(7, 0, repeat('b', 2000000)::bytea), lo_get(7)"))
                .isEqualTo("0A000");
    }
}
