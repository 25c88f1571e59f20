package io.capstan.sql.table;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.Bytes;
import io.capstan.core.format.Feature;
import io.capstan.sql.session.Environment;
import io.capstan.sql.session.TestDatabase;
import io.capstan.sql.store.KvScan;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Pins the bytes of enums, domains, composite types, collations and `citext`: their catalog
/// entries, values and keys. The golden file only gains lines.
class StoredUserTypesTest {
    private static final Path GOLDEN =
            Path.of("../../sql/engine/src/test/resources/io/capstan/sql/table/user-types-12.txt");
    private static final String KEYSPACE = "sql.capstan";
    private static final String CONTENT =
            """
            create extension citext;
            create collation caseless (provider = icu, locale = 'und-u-ks-level2', deterministic = false);
            create type mood as enum ('sad', 'happy');
            alter type mood add value 'ok' before 'happy';
            create domain positive as int not null default 1 check (value > 0);
            create type pair as (m mood, gone int, n positive);
            alter type pair drop attribute gone;
            create table typed of pair (primary key (m));
            create table t (
                mail citext primary key, de text collate "de-x-icu" unique,
                name text collate caseless unique, p pair unique, whole typed);
            insert into typed values ('happy', 2), ('ok', 3);
            insert into t values ('A@b', 'Äpfel', 'Ann', '(ok,4)', '(sad,5)');
            alter table t add later mood default 'happy'
            """;

    private record StoppedTime(long unixMicros, long randomLong) implements Environment {
        @Override
        public void sleep(long millis) {}
    }

    @Test
    void userTypesAreStoredAsTheGoldenBytes() throws IOException {
        var db = new TestDatabase(new StoppedTime(1000, 7));
        db.store().setClusterVersion(Feature.NAME_BINDINGS.since() - 1);
        db.execute(CONTENT);

        List<String> lines =
                db
                        .store()
                        .scan(KvScan.ofPrefix(KEYSPACE, Bytes.EMPTY, 100), null)
                        .entries()
                        .stream()
                        .map(row -> row.key().hex() + " " + row.value().hex())
                        .toList();
        assertThat(lines).containsExactlyElementsOf(Files.readAllLines(GOLDEN));
    }

    @Test
    void theGoldenBytesKeepTheirRules() throws IOException {
        var db = new TestDatabase();
        for (String line : Files.readAllLines(GOLDEN)) {
            String[] hex = line.split(" ", 2);
            db.store().put(KEYSPACE, bytes(hex[0]), bytes(hex[1]), null);
        }

        assertThat(db.rows("select * from t where mail = 'a@B'"))
                .containsExactly("A@b|Äpfel|Ann|(ok,4)|(sad,5)|happy");
        assertThat(db.rows("select m from typed order by m")).containsExactly("ok", "happy");
        assertThat(db.rows("select mail from t where de = 'Äpfel'")).containsExactly("A@b");
        assertThat(db.outcome("insert into t (mail, name) values ('c', 'ANN')")).isEqualTo("23505");
        assertThat(db.outcome("insert into t (mail, p) values ('c', '(ok,4)')")).isEqualTo("23505");
        assertThat(db.outcome("insert into typed values ('sad', 0)")).isEqualTo("23514");
        assertThat(db.outcome("alter table typed add x int")).isEqualTo("42809");
    }

    @Test
    void anOlderClusterStoresNoneOfThem() {
        var db = new TestDatabase();
        db.store().setClusterVersion(11);

        db.execute("create table t (a text collate \"C\"); create view v as select t from t");

        assertThat(db.outcome("create type mood as enum ('ok')")).isEqualTo("0A000");
        assertThat(db.outcome("create table u (a text collate \"de-x-icu\")")).isEqualTo("0A000");
        assertThat(db.outcome("create index on t (a collate \"de-x-icu\")")).isEqualTo("0A000");
        assertThat(db.outcome("create table u (a t)")).isEqualTo("0A000");
        assertThat(
                        List.of(
                                "create view w as select from t order by a collate \"de-x-icu\"",
                                "alter table t add check (a collate \"de-x-icu\" < 'b')",
                                "create table u (a bool default ('a' collate \"de-x-icu\" < 'b'))",
                                "alter table t add check (a::inet << '10.0.0.0/8')",
                                "select pg_advisory_lock_shared(1)"))
                .allMatch(sql -> db.outcome(sql).equals("0A000"));
    }

    private static Bytes bytes(String hex) {
        return Bytes.wrap(HexFormat.of().parseHex(hex));
    }
}
