package io.capstan.sql.table;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.capstan.core.Bytes;
import io.capstan.core.format.Feature;
import io.capstan.sql.layout.StorageKeys;
import io.capstan.sql.schema.CatalogCodec;
import io.capstan.sql.schema.IndexDefinition.State;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.session.Environment;
import io.capstan.sql.session.TestDatabase;
import io.capstan.sql.store.KvPage;
import io.capstan.sql.store.KvScan;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Pins the bytes of catalog entries, rows, index entries and counters. If the golden file has to
/// change, the format needs a new version, and the old file must still be readable.
class StoredFormatTest {
    private static final Path GOLDEN =
            Path.of("../../sql/engine/src/test/resources/io/capstan/sql/table/format-1.txt");
    private static final String KEYSPACE = "sql.capstan";
    private static final String CONTENT =
            """
            create table p (
                id int generated always as identity primary key,
                name varchar(9) unique default 'n');
            create table c (
                n serial check (n > 0),
                p int references p on delete cascade deferrable,
                twice int generated always as (n * 2) stored);
            create index on c ((n + 1) desc) where p > 0;
            insert into p default values;
            insert into c (p) values (1);
            alter table p add later bool default true;
            create view v as select * from p join c on c.p = p.id;
            comment on table p is 'parent'
            """;

    private record StoppedTime(long unixMicros, long randomLong) implements Environment {
        @Override
        public void sleep(long millis) {}
    }

    private final TestDatabase db = new TestDatabase(new StoppedTime(1000, 7));

    @Test
    void aDatabaseIsStoredAsTheGoldenBytes() throws IOException {
        db.store().setClusterVersion(Feature.NAME_BINDINGS.since() - 1);
        db.execute(CONTENT);
        List<String> lines =
                storedRows().stream()
                        .map(row -> row.key().hex() + " " + row.value().hex())
                        .toList();

        assertThat(lines).containsExactlyElementsOf(Files.readAllLines(GOLDEN));
    }

    @Test
    void theGoldenBytesAreAWorkingDatabase() throws IOException {
        var db = new TestDatabase();
        for (String line : Files.readAllLines(GOLDEN)) {
            String[] hex = line.split(" ", 2);
            db.store().put(KEYSPACE, bytes(hex[0]), bytes(hex[1]), null);
        }
        db.execute("insert into c (p) values (1)");
        assertThat(db.rows("select * from v where name = 'n' order by n"))
                .containsExactly("1|n|t|1|1|2", "1|n|t|2|1|4");
        assertThat(db.rows("delete from p; table c")).isEmpty();
    }

    @Test
    void theStateOfAnIndexIsInItsLastByte() {
        db.execute("create table t (a int unique)");
        TableDefinition table =
                storedRows().stream()
                        .filter(row -> row.key().startsWith(StorageKeys.CATALOG_ENTRIES))
                        .map(row -> CatalogCodec.decode(row.value()))
                        .flatMap(entry ->
                                entry instanceof TableDefinition found
                                        ? Stream.of(found)
                                        : Stream.empty())
                        .findFirst()
                        .orElseThrow();
        Map.of(State.VALID, "01", State.READY, "03", State.REPLACED, "05", State.DEAD, "07")
                .forEach((state, lastByte) -> {
                    TableDefinition changed = table.with(table.indexes().getFirst().with(state));
                    assertThat(CatalogCodec.encode(changed).hex()).endsWith(lastByte + "0000");
                    assertThat(CatalogCodec.decode(CatalogCodec.encode(changed)))
                            .isEqualTo(changed);
                });
    }

    @Test
    void anUnknownFormatIsAnErrorAndNotAGuess() {
        db.execute("create table t (a int); insert into t values (1)");
        db.store().put(KEYSPACE, storedRows().getLast().key(), bytes("02"), null);
        assertThat(db.outcome("table t")).isEqualTo("XX001");
        assertThatThrownBy(() -> CatalogCodec.decode(bytes("02")))
                .hasMessageContaining("unknown format 2");
    }

    private List<KvPage.Entry> storedRows() {
        return db.store().scan(KvScan.ofPrefix(KEYSPACE, Bytes.EMPTY, 100), null).entries();
    }

    private static Bytes bytes(String hex) {
        return Bytes.wrap(HexFormat.of().parseHex(hex));
    }
}
