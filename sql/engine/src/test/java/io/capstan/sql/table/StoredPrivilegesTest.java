package io.capstan.sql.table;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.Bytes;
import io.capstan.core.format.Feature;
import io.capstan.sql.session.Environment;
import io.capstan.sql.session.TestDatabase;
import io.capstan.sql.store.KvScan;
import io.capstan.sql.table.transaction.StoredSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Pins the bytes of roles, owners, privileges and policies. The golden file only gains lines.
class StoredPrivilegesTest {
    private static final Path GOLDEN =
            Path.of("../../sql/engine/src/test/resources/io/capstan/sql/table/privileges-12.txt");
    private static final List<String> KEYSPACES = List.of("sql.capstan", "sql..role_settings");
    private static final String CONTENT =
            """
            create role team noinherit createdb;
            create role ann login connection limit 3 in role pg_monitor;
            grant team to ann with admin option;
            grant create on database capstan to ann;
            alter default privileges in schema public grant select on tables to team;
            create table t (n int primary key, secret text);
            insert into t values (1, 'a'), (2, 'b');
            grant update (secret) on t to ann with grant option;
            alter table t enable row level security;
            create policy first on t to team using (n = 1) with check (n > 0)
            """;

    private record StoppedTime(long unixMicros, long randomLong) implements Environment {
        @Override
        public void sleep(long millis) {}
    }

    @Test
    void theyAreStoredAsTheGoldenBytes() throws IOException {
        var db = new TestDatabase(new StoppedTime(1000, 7));
        db.store().setClusterVersion(Feature.NAME_BINDINGS.since() - 1);
        db.execute(CONTENT);
        List<String> lines =
                KEYSPACES.stream()
                        .flatMap(keyspace ->
                                db
                                        .store()
                                        .scan(KvScan.ofPrefix(keyspace, Bytes.EMPTY, 100), null)
                                        .entries()
                                        .stream()
                                        .map(row ->
                                                keyspace
                                                        + " "
                                                        + row.key().hex()
                                                        + " "
                                                        + row.value().hex()))
                        .toList();
        assertThat(lines).containsExactlyElementsOf(Files.readAllLines(GOLDEN));
    }

    @Test
    void theGoldenBytesKeepTheirRules() throws IOException {
        var first = new TestDatabase();
        new StoredSettings(null).create(first.store());
        for (String line : Files.readAllLines(GOLDEN)) {
            String[] parts = line.split(" ", 3);
            first.store().put(parts[0], bytes(parts[1]), bytes(parts[2]), null);
        }
        TestDatabase db = first.connect();

        assertThat(db.rows("set role ann; table t")).containsExactly("1|a");
        assertThat(db.outcome("update t set secret = ''; create schema own"))
                .isEqualTo("CREATE SCHEMA");
        assertThat(db.outcome("update t set n = 3")).isEqualTo("42501");
    }

    private static Bytes bytes(String hex) {
        return Bytes.wrap(HexFormat.of().parseHex(hex));
    }
}
