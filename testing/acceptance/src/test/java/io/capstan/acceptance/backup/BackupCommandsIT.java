package io.capstan.acceptance.backup;

import static io.capstan.acceptance.backup.BackupCluster.key;
import static io.capstan.acceptance.backup.BackupCluster.sql;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.capstan.backup.cluster.Snapshot;
import io.capstan.backup.cluster.TableSelection;
import io.capstan.backup.format.Backups;
import io.capstan.backup.job.BackupJob;
import io.capstan.backup.job.Progress;
import io.capstan.backup.job.RestoreJob;
import io.capstan.backup.job.RestoreOptions;
import io.capstan.backup.store.DirectoryLocation;
import io.capstan.client.net.Table;
import io.capstan.client.transaction.TransactionOptions;
import io.capstan.core.Bytes;
import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.request.Row;
import io.capstan.kernel.program.Deadline;
import io.capstan.kernel.program.RangePrograms;
import io.capstan.server.secret.KeyFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Backups and restores on one shared cluster.
@Timeout(120)
@Tag("slow")
class BackupCommandsIT {
    private static final Bytes CHANGED = Bytes.utf8("changed");
    private static final String QUORUM = "--shards 2 --replication quorum --conflict ";

    @SuppressWarnings("NullAway.Init")
    private static BackupCluster cluster;

    private final Path folder;

    BackupCommandsIT(@TempDir Path folder) {
        this.folder = folder;
    }

    @BeforeAll
    static void start(@TempDir Path data) {
        cluster = new BackupCluster(data);
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    private String backup(int exitCode, String command) {
        return cluster.run(exitCode, "backup " + command, folder.toString());
    }

    @Test
    void everyKindOfTableComesBackWithItsExpiriesOnOtherShards() {
        Map<String, String> kinds =
                Map.of(
                        "hash",
                        "--shards 2",
                        "range",
                        "--partitioning range",
                        "lww",
                        QUORUM + "lww",
                        "siblings",
                        QUORUM + "siblings",
                        "register",
                        QUORUM + "lww --conditional on",
                        "exact",
                        QUORUM + "lww --consistency linearizable");
        kinds.forEach((name, options) ->
                cluster.table(name, options, 20).put(key(1), CHANGED, Duration.ofHours(1)));
        backup(0, "create --table " + String.join(",", kinds.keySet()));
        backup(
                0,
                "restore --shards 3 --replicas 1"
                        + kinds.keySet().stream()
                                .map(name -> " --rename " + name + "=" + name + "2")
                                .collect(Collectors.joining()));
        assertThat(cluster.client.table("hash2").policy().shards()).isEqualTo(3);
        assertThat(cluster.rows("siblings2")).hasSize(21);
        for (String name : kinds.keySet()) {
            assertThat(cluster.rows(name + "2")).isEqualTo(cluster.rows(name));
            cluster.client.table(name).put(key(1), Bytes.EMPTY);
            cluster.client.table(name).put(key(99), CHANGED);
        }
        assertThat(backup(1, "restore")).contains("nothing was changed", "--replace");
        assertThat(backup(0, "restore --replace")).contains("12 rows changed");
        for (String name : kinds.keySet())
            assertThat(cluster.rows(name)).isEqualTo(cluster.rows(name + "2"));
    }

    @Test
    void aPartitionComesBackWithItsDeadline() {
        Table table = cluster.table("parts", "--partitioning prefix --shards 2", 5);
        Bytes key = Deadline.key(Bytes.ofLong(-1), CHANGED);
        table.put(key, new Deadline(Long.MAX_VALUE, 0, RangePrograms.DELETE, Bytes.EMPTY).encode());
        List<String> saved = cluster.rows("parts");
        backup(0, "create --table parts");
        backup(0, "restore --shards 3 --rename parts=parts2");
        assertThat(cluster.client.table("parts2").policy().keepsPrefixes()).isTrue();
        assertThat(cluster.rows("parts2")).isEqualTo(saved);
        table.put(key(1), CHANGED);
        backup(0, "restore --replace");
        assertThat(cluster.rows("parts")).isEqualTo(saved);
    }

    @Test
    void aRestoreDoesNotProlongTheTtlOfATable() {
        Row saved = cluster.table("cache", QUORUM + "lww --ttl 1h", 1).get(key(0)).orElseThrow();
        backup(0, "create --table cache");
        backup(0, "restore --rename cache=cache2");
        assertThat(cluster.client.table("cache2").get(key(0)).orElseThrow().expiry())
                .isEqualTo(saved.version().plusMillis(3_600_000));
        assertThat(cluster.run(1, "table restore cache --at 1s")).contains("no old versions");
    }

    @Test
    void anIncrementalBackupHasDeletionsOlderThanTheVersionAge() {
        Table table = cluster.table("queue", "--shards 1 --version-age 1s", 10);
        backup(0, "create --table queue");
        table.delete(key(3));
        var afterDeletion = Optional.of(Instant.parse(cluster.timeAfterWrites("queue")));
        assertThatThrownBy(
                        () -> {
                            while (true) {
                                table.put(key(4), CHANGED);
                                new Snapshot(
                                                cluster.client,
                                                new TableSelection(List.of("queue")),
                                                afterDeletion)
                                        .read(table.entry())
                                        .next();
                            }
                        })
                .hasMessageContaining("no longer has the versions");
        assertThat(backup(0, "create --table queue --since latest --json"))
                .contains("\"needs\":[\"2");
        backup(0, "restore --rename queue=queue2");
        assertThat(cluster.rows("queue2")).hasSize(9).isEqualTo(cluster.rows("queue"));
    }

    @Test
    void aBackupThatOutlastsItsHoldOnOldVersionsHasOnlyWholeTransactions() {
        Table bank = cluster.table("bank", "--shards 4 --version-age 1s", 400);
        List<String> notices = new ArrayList<>();
        // The cleaner does not always reach the old versions while a backup still needs them.
        for (int i = 0; i < 4 && notices.stream().noneMatch(n -> n.contains("catching up")); i++)
            backUpDuringTransfers(bank, notices);
        assertThat(notices).anyMatch(notice -> notice.contains("catching up"));
        backup(0, "restore --replace");
        List<Row> rows =
                cluster.client.transact(
                        TransactionOptions.DEFAULT.asLinearizable(),
                        tx -> tx.scanPrefix(bank, Bytes.utf8("k")));
        assertThat(rows.stream().mapToInt(BackupCommandsIT::balance).sum()).isEqualTo(40_000);
    }

    private void backUpDuringTransfers(Table bank, List<String> notices) {
        var job =
                new BackupJob(
                        cluster.client,
                        new DirectoryLocation(folder),
                        new Progress(32, notices::add),
                        Duration.ZERO);
        var backup =
                CompletableFuture.supplyAsync(
                        () ->
                                job.run(
                                        new TableSelection(List.of("bank")),
                                        Optional.empty(),
                                        Optional.empty()),
                        Thread::startVirtualThread);
        Random random = new Random(1);
        while (!backup.isDone())
            transfer(
                    bank, key(random.nextInt(5)), key(5 + random.nextInt(5)), random.nextInt(1000));
        assertThat(backup.join().rows()).isEqualTo(400);
    }

    private static void transfer(Table bank, Bytes from, Bytes to, int amount) {
        var _ =
                cluster.client.transact(tx -> {
                    tx.getAll(bank, List.of(from, to))
                            .forEach((key, row) ->
                                    tx.put(
                                            bank,
                                            key,
                                            Bytes.utf8(
                                                    Integer.toString(
                                                            balance(row)
                                                                    + (key.equals(to)
                                                                            ? amount
                                                                            : -amount)))));
                    return true;
                });
    }

    private static int balance(Row row) {
        return Integer.parseInt(row.value().utf8());
    }

    @Test
    void aRepeatedRestoreWritesOnlyWhatIsMissing() {
        Table table = cluster.table("half", "--shards 1", 10);
        backup(0, "create --table half");
        table.delete(key(5));
        assertThat(backup(0, "restore")).contains("1 row changed");
        assertThat(cluster.rows("half")).hasSize(10);
    }

    @Test
    void aDamagedFileIsNamedAndTheRestCanBeRestored() throws IOException {
        cluster.table("bad", "--shards 1", 3);
        cluster.table("good", "--shards 1", 3);
        backup(0, "create --table bad,good");
        String file =
                new Backups(new DirectoryLocation(folder))
                        .find(Backups.LATEST)
                        .requireManifest()
                        .files()
                        .getFirst()
                        .name();
        Files.delete(folder.resolve(file));
        cluster.client.dropTable("good");
        cluster.client.dropTable("bad");
        assertThat(backup(1, "verify")).contains(file, "table bad");
        assertThat(backup(1, "restore")).contains(file, "nothing was restored");
        backup(1, "restore --skip-damaged");
        assertThat(cluster.rows("good")).hasSize(3);
    }

    @Test
    void aRenamedDatabaseKeepsItsIndexesSequencesAndViews() throws SQLException {
        cluster.sql("capstan", "create database shop");
        cluster.sql(
                "shop",
                """
                create table users (id serial primary key, name text unique);
                create table orders (id int primary key, who int references users) with (shards = 2);
                create view buyers as select name from users join orders on who = users.id;
                insert into users (name) values ('ann'); insert into orders values (7, 1)
                """);
        backup(0, "create --table sql.shop");
        assertThat(backup(1, "restore --rename sql.shop=copy")).contains("sql.NAME");
        backup(0, "restore --rename sql.shop=sql.copy");
        assertThat(backup(0, "restore --rename sql.shop=sql.copy")).contains(" 0 rows changed");
        cluster.sql("capstan", "drop database shop");
        assertThat(cluster.sql("copy", "select * from buyers")).isEqualTo("ann");
        assertThat(
                        Integer.parseInt(
                                cluster.sql(
                                        "copy",
                                        "insert into users (name) values ('bob') returning id")))
                .isGreaterThan(1);
        assertThatThrownBy(() -> cluster.sql("copy", "insert into users (name) values ('ann')"))
                .hasMessageContaining("unique");
        assertThatThrownBy(() -> cluster.sql("copy", "insert into orders values (8, -1)"))
                .hasMessageContaining("foreign key");
    }

    @Test
    void tableRestoreUndoesADroppedSqlTable() throws SQLException {
        cluster.sql(
                "capstan",
                "create table notes (n int primary key); insert into notes values (1), (2)");
        String before = cluster.timeAfterWrites("sql.capstan");
        cluster.sql("capstan", "drop table notes; create table later (n int)");
        cluster.run(0, "table restore sql.capstan --at " + before);
        cluster.sql("capstan", "insert into notes values (4)");
        assertThat(cluster.sql("capstan", "select sum(n) from notes")).isEqualTo("7");
        assertThatThrownBy(() -> cluster.sql("capstan", "table later"))
                .hasMessageContaining("does not exist");
        assertThat(cluster.run(1, "table restore sql.capstan --at 2999-01-01T00:00:00Z"))
                .contains("future");
    }

    @Test
    void sessionsFromBeforeARestoreNeitherDamageNorLoseAnything() throws SQLException {
        cluster.sql("capstan", "create database live");
        cluster.sql("live", "create table t (id serial primary key, a int unique)");
        cluster.sql("live", "alter sequence t_id_seq cache 10");
        backup(0, "create --table sql.live");
        try (Connection writer = cluster.connect(1, "live")) {
            sql(writer, "insert into t (a) values (1)");
            sql(writer, "begin");
            sql(writer, "insert into t (a) values (2)");
            RestoreJob overtaken = prepareRestore(true);
            assertThatThrownBy(() ->
                            overtaken.run(
                                    Optional.empty(),
                                    _ -> {
                                        assertThatThrownBy(() -> sql(writer, "commit"))
                                                .isInstanceOf(SQLException.class);
                                        assertThatThrownBy(() -> sql(writer, "create table u ()"))
                                                .hasMessageContaining("is being restored");
                                        backup(0, "restore --replace");
                                        cluster.run(
                                                0,
                                                "sql " + cluster.url(2, "live"),
                                                "-c",
                                                "insert into t (a) values (3)");
                                    }))
                    .hasMessageContaining("another restore");
            assertThat(sql(writer, "insert into t (a) values (4) returning id")).isEqualTo("11");
            assertThat(sql(writer, "select sum(a) from t")).isEqualTo("7");
        }
        assertThat(cluster.run(0, "sql check " + cluster.url(0, "live"))).contains("no problems");
    }

    @Test
    void aRestoredCopyIsSwappedInUnderTheSessionsOfOtherNodes() throws SQLException {
        cluster.sql("capstan", "create database app");
        cluster.sql("app", "create table t (a int) with (shards = 1); insert into t values (1)");
        backup(0, "create --table sql.app");
        backup(0, "restore --rename sql.app=sql.app_copy");
        try (Connection idle = cluster.connect(1, "app");
                Connection writer = cluster.connect(2, "app")) {
            sql(idle, "insert into t values (10)");
            sql(writer, "begin; insert into t values (100)");
            cluster.sql("capstan", "alter database app rename to app_old");
            cluster.sql("capstan", "alter database app_copy rename to app");
            assertThatThrownBy(() -> sql(writer, "commit")).isInstanceOf(SQLException.class);
            for (Connection each : List.of(idle, writer))
                assertThatThrownBy(() -> sql(each, "insert into t values (5)"))
                        .isInstanceOf(SQLException.class);
            assertThat(idle.isClosed()).isTrue();
        }
        cluster.sql("app", "insert into t values (1000)");
        assertThat(cluster.sql("app", "select sum(a) from t")).isEqualTo("1001");
        assertThat(cluster.sql("app_old", "select sum(a) from t")).isEqualTo("11");
        backup(0, "create --table sql.app_old");
        backup(0, "restore --replace --rename sql.app_old=sql.app");
        assertThat(cluster.sql("app", "select sum(a) from t")).isEqualTo("11");
    }

    @Test
    void aWriteAfterTheCheckStopsARestoreThatMayNotReplace() throws SQLException {
        cluster.sql("capstan", "create database late");
        cluster.sql("late", "create table t (a int unique)");
        backup(0, "create --table sql.late");
        RestoreJob job = prepareRestore(false);
        cluster.sql("late", "insert into t values (1)");
        assertThatThrownBy(job::run).hasMessageContaining("nothing was changed");
        cluster.sql("late", "insert into t values (2)");
        assertThat(cluster.sql("late", "select sum(a) from t")).isEqualTo("3");
    }

    @Test
    void theCheckNamesALostIndexEntryAndItsRepair() throws SQLException {
        cluster.sql("postgres", "create table t (a int unique); insert into t values (1), (2)");
        Table storage = cluster.client.table("sql.postgres");
        List<Bytes> keys = new ArrayList<>();
        storage.scan(Bytes.EMPTY, Bytes.EMPTY, row -> keys.add(row.key()));
        storage.delete(keys.getLast());
        String check = "sql check " + cluster.url(0, "postgres");
        assertThat(cluster.run(1, check))
                .contains("missing entry (1), such as row (a)=(2)", "REINDEX INDEX public.t_a_key");
        cluster.sql("postgres", "REINDEX INDEX public.t_a_key");
        cluster.run(0, check);
    }

    private RestoreJob prepareRestore(boolean replace) {
        var target = new DirectoryLocation(folder);
        return RestoreJob.prepare(
                cluster.client,
                target,
                new Backups(target).find(Backups.LATEST).requireManifest().tables(),
                new RestoreOptions(Map.of(), Optional.empty(), Optional.empty(), replace),
                new Progress(0, _ -> {}));
    }

    @Test
    void anUndoNamesWhatIsMissingAndCanItselfBeUndone() throws SQLException {
        cluster.sql("capstan", "create database undo");
        assertThat(cluster.run(1, "table restore sql.undo --at 5m")).contains("was created");
        assertThat(cluster.run(1, "table restore sql.undo --at 30m")).contains("version_age=10m");
        cluster.sql(
                "undo",
                """
                create table own (id serial primary key) with (shards = 1);
                create table t (id int primary key, own int references own); create view v as table own;
                insert into own values (1); insert into t values (1, 1), (2, 1)
                """);
        String before = cluster.timeAfterWrites("sql.undo");
        cluster.sql("undo", "drop table own cascade; delete from t where id = 1");
        cluster.sql("undo", "create table later with (shards = 1) as select 7");
        cluster.sql("undo", "vacuum");
        String output = cluster.run(0, "table restore sql.undo --at " + before);
        assertThat(output)
                .contains(
                        "table public.own is missing",
                        "t_own_fkey is missing",
                        "public.v is missing")
                .contains(
                        "2 rows: 1 added, 0 overwritten, 1 deleted",
                        "drops the tables public.later");
        cluster.sql("undo", "vacuum");
        assertThat(cluster.sql("undo", "select count(*) from t")).isEqualTo("2");
        assertThat(cluster.sql("undo", "check database")).isEmpty();
        cluster.run(
                0, output.replaceFirst("(?s).*: capstan (table restore \\S+ --at \\S+).*", "$1"));
        assertThat(cluster.sql("undo", "select * from later, t")).isEqualTo("7");
    }

    private static void runUndos(String output) {
        List<String> undos = output.lines().filter(line -> line.startsWith("to undo")).toList();
        assertThat(undos)
                .isNotEmpty()
                .allSatisfy(line -> cluster.run(0, line.replaceFirst(".*: capstan ", "")));
    }

    @Test
    void theRowsOfAnAvailableTableAreCountedAndComeBackWithTheUndo() throws SQLException {
        cluster.sql("capstan", "create database carts");
        cluster.sql("carts", "create table stock as select 1 id");
        String before = cluster.timeAfterWrites("sql.carts");
        cluster.sql(
                "carts",
                "create table t (id int primary key) with (replication = quorum, shards = 1)");
        cluster.sql("carts", "insert into t values (0)");
        backup(0, "create --table sql.carts");
        cluster.sql("carts", "insert into t select generate_series(1, 50)");
        assertThat(backup(0, "restore --replace --nontransactional keep"))
                .contains("t stays as it is", " 0 rows changed");
        String output = backup(0, "restore --replace");
        assertThat(output).contains("50 rows changed");
        runUndos(output);
        output = cluster.run(0, "table restore sql.carts --at " + before);
        assertThat(output).contains("51 rows in public.t of sql.carts");
        runUndos(output);
        assertThat(cluster.sql("carts", "select count(*) from t, stock")).isEqualTo("51");
    }

    @Test
    void aTableWithAnotherPolicyIsRestoredInPlaceAndThatIsUndone() {
        cluster.table("moved", "--shards 1", 3);
        List<String> saved = cluster.rows("moved");
        backup(0, "create --table moved");
        for (String policy :
                List.of(
                        "--shards 1 --replication paxos",
                        QUORUM + "lww",
                        QUORUM + "siblings",
                        "--partitioning range")) {
            cluster.client.dropTable("moved");
            TablePolicy changed = cluster.table("moved", policy, 5).policy();
            String output = backup(0, "restore --replace");
            assertThat(cluster.rows("moved")).isEqualTo(saved);
            runUndos(output);
            assertThat(cluster.rows("moved")).hasSize(5);
            assertThat(cluster.client.table("moved").policy()).isEqualTo(changed);
        }
    }

    @Test
    void nothingChangesIfTheUndoCannotBeSaved() throws IOException {
        Table table = cluster.table("clicks", QUORUM + "lww", 1);
        backup(0, "create --table clicks");
        table.put(key(9), CHANGED);
        assertThat(
                        backup(
                                1,
                                "restore --replace --undo-to "
                                        + Files.createFile(folder.resolve("file"))))
                .contains("nothing was changed", "--no-undo");
        assertThat(backup(0, "restore --replace --no-undo"))
                .contains("1 row changed")
                .doesNotContain("to undo");
    }

    @Test
    void aNewClusterHasNoUpgradeToFinish() {
        assertThat(cluster.run(0, "upgrade finish")).contains("the newest");
        assertThat(cluster.run(0, "upgrade status")).containsPattern("n3 +(\\d+) +up to \\1");
    }

    @Test
    void oneSqlTableComesBackWithItsRowSecurityAndLargeObjects() throws SQLException {
        cluster.sql("capstan", "CREATE DATABASE papers");
        cluster.sql(
                "papers",
                """
                CREATE TABLE papers (id int, body oid, more oid[]);
                INSERT INTO papers VALUES (1, lo_from_bytea(71, 'gone'), ARRAY[lo_from_bytea(72, 'old')]);
                ALTER TABLE papers ENABLE ROW LEVEL SECURITY;
                CREATE POLICY few ON papers AS RESTRICTIVE FOR UPDATE USING (id > 0) WITH CHECK (id < 9)\
                """);
        backup(0, "create --table sql.papers");
        cluster.sql("papers", "SELECT lo_unlink(71), lo_put(72, 0, 'new')");
        cluster.sql("papers", "ALTER DEFAULT PRIVILEGES GRANT SELECT ON TABLES TO PUBLIC");

        assertThat(
                        backup(
                                0,
                                "restore-table --database papers --table papers --as old --url "
                                        + cluster.url(0, "papers")))
                .contains("large object 72 keeps its present content");

        assertThat(
                        cluster.sql(
                                "papers",
                                "SELECT concat(encode(lo_get(71), 'escape'), relrowsecurity, permissive, cmd, roles, qual, with_check) FROM pg_class JOIN pg_policies ON tablename = relname WHERE relname = 'old'"))
                .isEqualTo("gonetRESTRICTIVEUPDATE{public}(id > 0)(id < 9)");
        assertThat(cluster.sql("papers", "SELECT has_table_privilege('public', 'old', 'select')"))
                .isEqualTo("f");
    }

    @Test
    void anEncryptedIncrementSharesOnlyFilesOfTheNewestKey() {
        var _ = cluster.table("sealed", "--shards 1", 3);
        Path keys = folder.resolve("keys");
        String increment = "create --table sealed --since latest --key-file " + keys;
        backup(0, "create --table sealed");
        var _ = KeyFile.create(keys);
        assertThat(backup(0, increment)).contains("saving in full");
        assertThat(backup(0, increment)).doesNotContain("saving in full");
        var _ = KeyFile.rotate(keys);
        assertThat(backup(0, increment)).contains("saving in full");
    }

    @Test
    void oneSqlTableComesBackBesideItself() throws SQLException {
        cluster.sql("capstan", "CREATE DATABASE alone");
        cluster.sql(
                "alone",
                """
                CREATE TYPE mood AS ENUM ('sad', 'glad');
                CREATE TABLE kinds (id int PRIMARY KEY) WITH (partitioning = 'hash', shards = 1);
                CREATE TABLE "My orders" (id serial PRIMARY KEY, gone int, kind int REFERENCES kinds,
                    step int GENERATED ALWAYS AS IDENTITY (START 10 INCREMENT 5), m mood DEFAULT 'glad',
                    note varchar(9) COLLATE "C" UNIQUE CHECK (note <> ''), twice int GENERATED ALWAYS AS (id * 2) STORED);
                ALTER TABLE "My orders" DROP gone;
                CREATE UNIQUE INDEX "a USING b" ON "My orders" (lower(note)) WHERE id > 0;
                CREATE TABLE events (day int PRIMARY KEY) PARTITION BY RANGE (day);
                CREATE TABLE early PARTITION OF events DEFAULT;
                INSERT INTO events VALUES (1), (2); INSERT INTO kinds VALUES (1);
                INSERT INTO "My orders" (kind, note) VALUES (1, 'a'), (NULL, 'b')\
                """);
        backup(0, "create --table sql.alone");
        cluster.sql("alone", "TRUNCATE \"My orders\"; DROP TABLE events");
        String restore = "restore-table --database alone --url " + cluster.url(0, "alone");
        cluster.run(
                0, "backup " + restore + " --as old", "--table=\"My orders\"", folder.toString());
        assertThat(cluster.sql("alone", "SELECT string_agg(old::text, '' ORDER BY id) FROM old"))
                .isEqualTo("(1,1,10,glad,a,2)(2,,15,glad,b,4)");
        assertThat(
                        cluster.sql(
                                "alone",
                                "INSERT INTO old DEFAULT VALUES RETURNING id > 2 AND step > 15 AND step % 5 = 0"))
                .isEqualTo("t");
        for (String note : List.of("A", ""))
            assertThatThrownBy(() ->
                            cluster.sql("alone", "INSERT INTO old (note) VALUES ('" + note + "')"))
                    .hasMessageContaining("violates");
        assertThat(backup(0, restore + " --table events")).contains("2 rows");
        assertThat(backup(1, restore + " --table kinds")).contains("already exists");
        assertThat(backup(0, restore + " --table kinds --as old_kinds")).contains("1 row");
        assertThat(backup(1, restore + " --table none")).contains("had no table none");
        assertThat(cluster.client.tables()).noneMatch(table -> table.name().contains("restoring"));
    }

    @Test
    void oneSqlTableComesBackWithItsSequencesAndNamesAfterADrop() throws SQLException {
        cluster.sql("capstan", "CREATE DATABASE billing");
        cluster.sql(
                "billing",
                """
                CREATE FUNCTION lowest() RETURNS int IMMUTABLE LANGUAGE sql AS 'SELECT 1';
                CREATE FUNCTION fits(int) RETURNS bool IMMUTABLE LANGUAGE plpgsql AS 'BEGIN RETURN $1 >= lowest(); END';
                CREATE SEQUENCE ids; CREATE SEQUENCE "Bill's" START 100;
                CREATE TABLE bills (id int DEFAULT nextval('ids') CONSTRAINT by_id PRIMARY KEY CHECK (fits(id)),
                    code text DEFAULT 'B' || nextval('"Bill''s"') CONSTRAINT by_code UNIQUE);
                ALTER SEQUENCE ids OWNED BY bills.id; ALTER SEQUENCE "Bill's" OWNED BY bills.code;
                CREATE INDEX by_both ON bills (code, id);
                CREATE TABLE items (bill int CONSTRAINT of_bill REFERENCES bills);
                INSERT INTO bills DEFAULT VALUES\
                """);
        backup(0, "create --table sql.billing");
        cluster.sql("billing", "DROP TABLE bills CASCADE");
        String restore =
                "restore-table --database billing --table bills --url " + cluster.url(0, "billing");
        backup(0, restore + " --as old");
        assertThat(backup(0, restore))
                .contains(
                        "ALTER TABLE public.items ADD CONSTRAINT of_bill FOREIGN KEY (bill) REFERENCES public.bills(id);");
        for (String table : List.of("old", "bills"))
            assertThat(
                            cluster.sql(
                                    "billing",
                                    "INSERT INTO "
                                            + table
                                            + " DEFAULT VALUES RETURNING id > 1 AND code > 'B100'"))
                    .isEqualTo("t");
        cluster.sql("billing", "DROP TABLE old");
        assertThat(
                        cluster.sql(
                                "billing",
                                "SELECT string_agg(relname, ' ' ORDER BY relname) FROM pg_class WHERE relname ~* 'bill|^by_|^ids$|^items|^old_' AND relnamespace = 'public'::regnamespace"))
                .isEqualTo("Bill's bills by_both by_code by_id ids items");
    }
}
