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

/// Pins the bytes of routines, operators, triggers, extensions, statistics objects and search
/// objects. The golden file only gains lines.
class StoredRoutinesTest {
    private static final Path GOLDEN =
            Path.of("../../sql/engine/src/test/resources/io/capstan/sql/table/routines-12.txt");
    private static final String KEYSPACE = "sql.capstan";
    private static final String CONTENT =
            """
            create extension pg_trgm;
            create table t (id int primary key, a int, b text);
            create function twice(n int default 1) returns int immutable strict return n * 2;
            create function pairs(variadic l int[], out x int, out y text) returns setof record
                language sql security definer set search_path = public rows 5 as 'select unnest(l), version()';
            create procedure put(n int) begin atomic insert into t values (n, n); end;
            create aggregate total(int) (sfunc = int4pl, stype = int, initcond = '0');
            create operator !! (function = twice, rightarg = int);
            create function mark() returns trigger language plpgsql as 'begin new.b := tg_argv[0]; return new; end';
            create trigger marked before insert or update of a on t for each row when (new.a > 1) execute function mark('big');
            create trigger batch after delete on t referencing old table as gone execute function mark();
            create constraint trigger late after update on t deferrable for each row execute function mark();
            alter table t disable trigger batch;
            create statistics s on a, twice(id) from t;
            create text search dictionary d (template = simple, stopwords = english);
            create text search configuration c (parser = default);
            alter text search configuration c add mapping for asciiword with d
            """;

    private record StoppedTime(long unixMicros, long randomLong) implements Environment {
        @Override
        public void sleep(long millis) {}
    }

    @Test
    void routinesAndTriggersAreStoredAsTheGoldenBytes() throws IOException {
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

        db.execute("call put(1); call put(twice())");

        assertThat(db.rows("select id, !! a, b = 'big' from t where b is not null"))
                .containsExactly("2|4|t");
        assertThat(db.rows("select total(x), to_tsvector('c', 'The Sea') from pairs(1, 2)"))
                .containsExactly("3|'sea':2");
        assertThat(db.rows("select tgname, tgenabled, tgdeferrable from pg_trigger order by 1"))
                .containsExactly("batch|D|f", "late|O|t", "marked|O|f");
        assertThat(db.rows("select extname from pg_extension")).contains("pg_trgm");
        assertThat(db.rows("select pg_get_statisticsobjdef_columns(oid) from pg_statistic_ext"))
                .containsExactly("a, twice(id)");
    }

    private static Bytes bytes(String hex) {
        return Bytes.wrap(HexFormat.of().parseHex(hex));
    }
}
