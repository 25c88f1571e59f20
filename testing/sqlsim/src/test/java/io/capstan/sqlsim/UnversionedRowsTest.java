package io.capstan.sqlsim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.capstan.backup.cluster.Snapshot;
import io.capstan.backup.cluster.TableSelection;
import io.capstan.backup.format.Manifest;
import io.capstan.backup.job.BackupJob;
import io.capstan.backup.job.NontransactionalRows;
import io.capstan.backup.job.Progress;
import io.capstan.backup.job.RestoreJob;
import io.capstan.backup.job.RestoreOptions;
import io.capstan.backup.job.Undo;
import io.capstan.backup.store.BackupLocation;
import io.capstan.backup.store.ForwardingLocation;
import io.capstan.client.net.CapstanClient;
import io.capstan.client.net.Table;
import io.capstan.core.Bytes;
import io.capstan.core.id.TableId;
import io.capstan.node.Protocols;
import io.capstan.sqlsim.process.SqlConnection;
import io.capstan.sqlsim.program.MemoryLocation;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Backups and restores in which the rows of an available table are newer than the catalog.
@Tag("slow")
class UnversionedRowsTest extends SimulatedSqlCases {
    private final MemoryLocation files = new MemoryLocation();
    private final Progress progress = new Progress(0, _ -> {});
    private final List<Undo> undos = new ArrayList<>();
    private SqlConnection sql;
    private CapstanClient client;
    private Instant before;

    @BeforeEach
    void createTables() {
        sql = connect(1);
        client = sql.process().client();
        run(
                sql,
                "CREATE TYPE e AS ENUM ('new')",
                "CREATE TABLE a (id serial PRIMARY KEY, n int, v varchar(3), s e, g int GENERATED ALWAYS AS (n * 2) STORED) WITH (replication = multi_primary, shards = 1)",
                "CREATE INDEX ON a (n)",
                "INSERT INTO a (n) VALUES (1)",
                "CREATE TABLE r AS SELECT 1 id");
        markTime();
    }

    private void markTime() {
        pass(1);
        before =
                on(
                        sql.process(),
                        () -> Instant.ofEpochMilli(Snapshot.clusterTime(client).millis()));
        pass(1);
    }

    private Manifest backUp(BackupLocation target, Optional<Instant> at) {
        return on(
                sql.process(),
                () ->
                        new BackupJob(client, target, progress)
                                .run(
                                        new TableSelection(List.of("sql.capstan")),
                                        Optional.empty(),
                                        at));
    }

    private Manifest past() {
        return backUp(files, Optional.of(before));
    }

    private Manifest backUpDuring(String... statements) {
        List<String> left = new ArrayList<>(List.of(statements));
        return backUp(
                new ForwardingLocation(files) {
                    @Override
                    public void write(String name, byte[] content) {
                        while (!left.isEmpty()) sql.execute(left.removeFirst());
                        super.write(name, content);
                    }
                },
                Optional.empty());
    }

    private RestoreJob prepare(Manifest backup, String database, NontransactionalRows rule) {
        var options =
                new RestoreOptions(
                        Map.of("sql.capstan", "sql." + database),
                        Optional.empty(),
                        Optional.empty(),
                        database.equals("capstan"),
                        false,
                        Protocols.REGISTRY,
                        rule,
                        backup.time());
        return on(
                sql.process(),
                () -> RestoreJob.prepare(client, files, backup.tables(), options, progress));
    }

    @Test
    void aRestoreCanBeRepeatedBeforeAndAfterItsIndexesAreFilled() {
        Manifest backup = backUp(files, Optional.empty());
        var _ = restore(backup, "copy");
        SqlConnection copy = restore(backup, "copy");
        pass(30);
        on(
                sql.process(),
                () -> {
                    sql.process().removeUnusedStorage(SqlNodes.CLEANER_LIMIT);
                    return true;
                });
        assertThat(run(copy, "SELECT count(*) FROM pg_index WHERE NOT indisvalid"))
                .containsExactly(0L);
        run(restore(backup, "copy"), "UPDATE a SET n = 2");
        pass(1);
        assertThatThrownBy(() -> restore(backup, "copy"))
                .hasMessageContaining("holds data that the backup lacks");
    }

    @Test
    void theItemsOfDynamoDbStayOnlyUnderTheirDefinition() {
        Bytes key = Bytes.utf8("carts");
        var policy =
                Map.of(
                        "partitioning",
                        "prefix",
                        "replication",
                        "quorum",
                        "conflict",
                        "lww",
                        "shards",
                        "1");
        Consumer<String> write =
                value ->
                        List.of("dynamodb-tables", "dynamodb.carts")
                                .forEach(table -> client.table(table).put(key, Bytes.utf8(value)));
        on(
                sql.process(),
                () -> {
                    client.createTable(
                            "dynamodb-tables", Map.of("partitioning", "prefix", "shards", "1"));
                    client.createTable("dynamodb.carts", policy);
                    write.accept("old");
                    Supplier<RestoreJob> restore = momentOf("dynamodb.*");
                    assertThat(restore.get().keptTables()).containsExactly("dynamodb.carts");

                    write.accept("altered");
                    assertThatThrownBy(restore::get)
                            .hasMessageContaining("may not fit the definition");

                    client.runtime().sleep(Duration.ofSeconds(1));
                    client.dropTable("dynamodb.carts");
                    client.createTable("dynamodb.carts", policy);
                    write.accept("created again");
                    TableId before = client.table("dynamodb.carts").entry().id();
                    restore.get().run();
                    Table restored = client.table("dynamodb.carts");
                    assertThat(restored.entry().id()).isNotEqualTo(before);
                    assertThat(restored.get(key).orElseThrow().value().utf8()).isEqualTo("old");
                    return true;
                });
    }

    @Test
    void aLaterSchemaOfCqlStays() {
        on(
                sql.process(),
                () -> {
                    client.createTable(
                            "cql-schema", Map.of("partitioning", "prefix", "shards", "1"));
                    client.createTable(
                            "cql.shop.items", Map.of("partitioning", "prefix", "shards", "1"));
                    client.runtime().sleep(Duration.ofSeconds(1));
                    Supplier<RestoreJob> restore = momentOf("cql.*");
                    client.table("cql-schema").put(Bytes.utf8("kshop"), Bytes.utf8("altered"));
                    return assertThat(restore.get().keptTables()).containsExactly("cql.*");
                });
    }

    /// Saves a gateway now, and prepares its restore in place on demand.
    private Supplier<RestoreJob> momentOf(String gateway) {
        Manifest backup =
                new BackupJob(client, files, progress)
                        .run(
                                new TableSelection(List.of(gateway)),
                                Optional.empty(),
                                Optional.empty());
        var options =
                new RestoreOptions(
                        Map.of(),
                        Optional.empty(),
                        Optional.empty(),
                        true,
                        false,
                        Protocols.REGISTRY,
                        NontransactionalRows.KEEP_NEWER,
                        backup.time());
        return () -> RestoreJob.prepare(client, files, backup.tables(), options, progress);
    }

    private void finish(RestoreJob job) {
        on(sql.process(), () -> job.run(Optional.of(() -> files), undos::add));
        pass(3);
    }

    private SqlConnection restore(Manifest backup, String database) {
        finish(prepare(backup, database, NontransactionalRows.KEEP));
        return on(
                sql.process(), () -> new SqlConnection(sql.process(), database, 0, false, _ -> {}));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "TABLE a DROP g",
                "TABLE a ALTER g DROP EXPRESSION",
                "TABLE a ALTER v TYPE varchar(20)",
                "TABLE a ALTER v TYPE text",
                "TABLE a ALTER id TYPE bigint",
                "TYPE e ADD VALUE 'paid'"
            })
    void rowsThatMayNotFitNeitherStayNorGoIntoACopy(String change) {
        Manifest moment = past();
        run(sql, "ALTER " + change);
        assertThatThrownBy(() -> prepare(moment, "capstan", NontransactionalRows.KEEP_NEWER))
                .hasStackTraceContaining("may not fit");
        assertThatThrownBy(() -> restore(past(), "capstan")).hasStackTraceContaining("may not fit");
        assertThat(run(restore(past(), "copy"), "SELECT id FROM r WHERE to_regclass('a') IS NULL"))
                .containsExactly(1L);
    }

    @Test
    void aMigrationAfterTheChecksStopsTheRestore() {
        RestoreJob job = prepare(past(), "capstan", NontransactionalRows.KEEP);
        run(sql, "ALTER TABLE a ALTER v TYPE text");
        assertThatThrownBy(() -> finish(job)).hasStackTraceContaining("nothing was changed");
    }

    @ParameterizedTest
    @ValueSource(strings = {"ALTER n SET NOT NULL", "RENAME n TO m"})
    void aMomentKeepsTheRowsOverAMigration(String change) {
        Manifest moment = past();
        run(sql, "INSERT INTO a (n) VALUES (2)", "ALTER TABLE a " + change);
        finish(prepare(moment, "capstan", NontransactionalRows.KEEP_NEWER));
        assertThat(run(sql, "VACUUM", "SELECT g FROM a WHERE n = 2")).containsExactly(4L);
    }

    @Test
    void aMomentNamesTheTableWhoseRowsItReplaces() {
        Manifest moment = past();
        run(sql, "TRUNCATE a");
        assertThat(prepare(moment, "capstan", NontransactionalRows.KEEP_NEWER).warnings())
                .singleElement()
                .asString()
                .contains("public.a gets the saved rows");
    }

    @Test
    void anUndoThatOldVersionsCannotGiveIsABackup() {
        run(sql, "ALTER TABLE a ADD z int NOT NULL DEFAULT 7");
        restore(past(), "capstan");
        finish(
                prepare(
                        ((Undo.FromBackup) undos.getFirst()).backup(),
                        "capstan",
                        NontransactionalRows.REPLACE));
        assertThat(run(sql, "SELECT z FROM a")).containsExactly(7L);
    }

    @ParameterizedTest
    @ValueSource(strings = {"capstan", "copy"})
    void aTruncatedTableKeepsItsPresentRowsAndKeys(String database) {
        run(sql, "ALTER TABLE a ADD UNIQUE (v)", "UPDATE a SET v = 'old'");
        markTime();
        run(sql, "DELETE FROM r", "TRUNCATE a", "INSERT INTO a (n, v) VALUES (5, 'new')");
        SqlConnection restored = restore(past(), database);
        run(
                restored,
                "VACUUM",
                "INSERT INTO a (n, v) VALUES (6, 'old'), (7, 'new') ON CONFLICT DO NOTHING");
        assertThat(run(restored, "SELECT n FROM a, r ORDER BY n")).containsExactly(5L, 6L);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aLaterColumnDoesNotShowInTheNextOne(boolean isOfPast) {
        Manifest backup = backUpDuring("ALTER TABLE a ADD x int", "UPDATE a SET x = 9");
        assertThat(
                        run(
                                restore(isOfPast ? past() : backup, "copy"),
                                "ALTER TABLE a ADD y int DEFAULT 0",
                                "SELECT y FROM a"))
                .containsExactly(0L);
    }

    @Test
    void aDroppedTableReturnsWithItsLastNumbers() {
        run(
                sql,
                "ALTER TABLE a ADD x int",
                "SELECT setval('a_id_seq', 900000)",
                "UPDATE a SET x = 9",
                "DROP TABLE a");
        assertThat(
                        run(
                                restore(past(), "capstan"),
                                "ALTER TABLE a ADD y int DEFAULT 0",
                                "SELECT y FROM a WHERE nextval('a_id_seq') > 900000"))
                .containsExactly(0L);
    }

    @Test
    void aBackupHasTheLabelsOfItsRows() {
        Manifest backup = backUpDuring("ALTER TYPE e ADD VALUE 'paid'", "UPDATE a SET s = 'paid'");
        assertThat(run(restore(backup, "copy"), "SELECT n FROM a WHERE s = 'paid'"))
                .containsExactly(1L);
    }

    @Test
    void aSavedSequenceIsPastTheSavedRows() {
        Manifest backup =
                backUpDuring("SELECT setval('a_id_seq', 900000)", "INSERT INTO a (n) VALUES (2)");
        assertThat(
                        run(restore(backup, "copy"), "SELECT nextval('a_id_seq') - max(id) FROM a")
                                .getFirst())
                .isPositive();
    }

    @Test
    void aMissingTableTakesItsDependentsAlongButOpensNoRows() {
        run(
                sql,
                "CREATE POLICY own ON a USING (true)",
                "CREATE POLICY other ON r AS RESTRICTIVE USING (id IN (SELECT n FROM a))",
                "CREATE FUNCTION f() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RETURN new; END'",
                "CREATE TRIGGER t BEFORE INSERT ON a FOR EACH ROW EXECUTE FUNCTION f()",
                "CREATE FUNCTION all_a() RETURNS SETOF a LANGUAGE sql AS 'TABLE a'",
                "CREATE VIEW w AS SELECT n FROM all_a()");
        markTime();
        run(sql, "ALTER TYPE e ADD VALUE 'paid'");
        SqlConnection copy = restore(past(), "copy");
        assertThat(run(copy, "DROP FUNCTION f", "SELECT (qual = 'false')::int FROM pg_policies"))
                .containsExactly(1L);
        assertThat(run(copy, "SELECT num_nulls(to_regproc('all_a'), to_regclass('w'))"))
                .containsExactly(2L);
    }
}
