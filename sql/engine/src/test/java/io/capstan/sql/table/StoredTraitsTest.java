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

/// Pins the bytes of tables with traits: partitions, children, deferrable keys and INCLUDE. The
/// golden file only gains lines.
class StoredTraitsTest {
    private static final Path GOLDEN =
            Path.of("../../sql/engine/src/test/resources/io/capstan/sql/table/traits-12.txt");
    private static final String KEYSPACE = "sql.capstan";
    private static final String CONTENT =
            """
            create table r (a int, b text, primary key (a, b)) partition by range (a);
            create table r1 partition of r for values from (minvalue) to (10) partition by list (b);
            create table r1x partition of r1 for values in ('x', 'y');
            create table r2 partition of r default;
            create table h (a int) partition by hash ((a + 1));
            create table h0 partition of h for values with (modulus 1, remainder 0);
            create table p (a int check (a > 0), check (a < 9) no inherit);
            create table c (b int) inherits (p);
            create table k (a int, b int, unique (a) include (b) deferrable initially deferred);
            insert into r values (1, 'x'), (20, 'z');
            insert into c values (1, 2);
            insert into k values (1, 1)
            """;

    private record StoppedTime(long unixMicros, long randomLong) implements Environment {
        @Override
        public void sleep(long millis) {}
    }

    @Test
    void tablesWithTraitsAreStoredAsTheGoldenBytes() throws IOException {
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

        db.execute(
                "insert into r values (2, 'y'); insert into h values (1); insert into c values (10, 0)");

        assertThat(db.rows("select tableoid::regclass, a from r order by a"))
                .containsExactly("r1x|1", "r1x|2", "r2|20");
        assertThat(db.rows("select a from p order by a")).containsExactly("1", "10");
        assertThat(db.outcome("insert into r values (2, 'z')")).isEqualTo("23514");
        assertThat(db.rows("insert into k values (1, 2); delete from k where b = 1; table k"))
                .containsExactly("1|2");
        assertThat(db.outcome("insert into k values (1, 3)")).isEqualTo("23505");
    }

    private static Bytes bytes(String hex) {
        return Bytes.wrap(HexFormat.of().parseHex(hex));
    }
}
