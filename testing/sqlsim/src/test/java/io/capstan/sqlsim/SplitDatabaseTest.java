package io.capstan.sqlsim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.capstan.backup.cluster.TableSelection;
import io.capstan.backup.format.Manifest;
import io.capstan.backup.job.BackupJob;
import io.capstan.backup.job.Progress;
import io.capstan.backup.job.RestoreJob;
import io.capstan.backup.job.RestoreOptions;
import io.capstan.client.net.CapstanClient;
import io.capstan.client.net.Table;
import io.capstan.core.Bytes;
import io.capstan.core.request.CommitRequest;
import io.capstan.core.request.Mutation;
import io.capstan.core.request.NodeOperation;
import io.capstan.core.request.TransactionQuery;
import io.capstan.core.transaction.KeyRead;
import io.capstan.core.transaction.RowsToRead;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.layout.SchemaLeaseRows;
import io.capstan.sql.layout.StorageKeys;
import io.capstan.sql.layout.StoredCatalog;
import io.capstan.sql.layout.VersionCopy;
import io.capstan.sqlsim.process.SqlConnection;
import io.capstan.sqlsim.program.MemoryLocation;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// A database whose table `t` is split at 100, and a session that has used the second shard.
class SplitDatabaseTest extends SimulatedSqlCases {
    private static final String UPDATE = "update t set n = n + 1 where id = 150";
    private static final String SELECT = "select n from t where id = 150";

    private final List<Bytes> usedKeys = new ArrayList<>();
    private SqlConnection app;
    private SqlConnection admin;

    @BeforeEach
    void splitTable() {
        app = connect(1);
        admin = connect(2);
        run(
                admin,
                "create table t (id int primary key, n int)",
                "insert into t values (50, 0), (100, 0), (150, 0)",
                "alter table t split at values (100)");
        for (int round = 0; round < 3; round++) {
            run(app, "update t set n = 0 where id = 150");
            pass(2);
        }
    }

    @Override
    void sentBySql(NodeOperation operation) {
        if (locksTable(operation) || concernsLease(operation)) return;
        if (operation instanceof TransactionQuery.Read read
                && read.target() instanceof RowsToRead.Keys(List<Bytes> keys))
            usedKeys.addAll(keys);
        if (operation instanceof CommitRequest commit)
            for (CommitRequest.TablePart part : commit.tables()) {
                part.rows().keyReads().stream().map(KeyRead::key).forEach(usedKeys::add);
                part.rows().writes().stream().map(Mutation::key).forEach(usedKeys::add);
            }
    }

    @Test
    void aTransactionWithinOneShardUsesNoRowOfTheFirst() {
        usedKeys.clear();
        for (String level : List.of("read committed", "repeatable read", "serializable"))
            run(
                    app,
                    "begin isolation level " + level,
                    "select sum(n) from t where id >= 100",
                    UPDATE,
                    "insert into t values (200, 0)",
                    "delete from t where id = 200",
                    "commit");
        assertThat(run(app, UPDATE, SELECT)).containsExactly(4L);
        assertThat(usedKeys).isNotEmpty().noneMatch(key -> key.startsWith(StoredCatalog.PREFIX));
    }

    @Test
    void scansAndLimitsPassOverTheCopies() {
        assertThat(copies()).isEqualTo(1);
        assertThat(run(app, "select id from t")).containsExactly(50L, 100L, 150L);
        assertThat(run(app, "select id from t where id > 50 order by id limit 2"))
                .containsExactly(100L, 150L);
        assertThat(run(app, "select id from t order by id desc")).containsExactly(150L, 100L, 50L);
        assertThat(run(app, "check database")).isEmpty();
    }

    @Test
    void aChangeOfItsTableStopsAWriterWithoutLocksAndAnotherChangeDoesNot() {
        run(app, "begin", UPDATE);
        run(admin, "create table other (id int)");
        run(app, "commit", "begin", UPDATE);
        loseLocks(app);
        run(admin, "create index on t (n)");
        assertCommitFails();
        assertThat(run(app, UPDATE, "select id from t where n = 2")).containsExactly(150L);
    }

    @Test
    void aCopyThatIsNewerThanTheSnapshotOfASchemaChangeIsNoConflict() {
        run(
                admin,
                "create table seen (id int primary key, n int)",
                "insert into seen values (1, 0)");
        run(admin, "alter table t add first_note text");
        run(admin, "begin isolation level repeatable read", "select * from seen");
        run(app, "update seen set n = 1");
        for (int round = 0; round < 3; round++) {
            run(app, UPDATE);
            pass(2);
        }
        long before = copies();

        run(admin, "alter table t add second_note text", "commit");

        assertThat(copies()).isEqualTo(before - 1);
    }

    @Test
    void theNextStatementOnAnotherNodeSeesASchemaChange() {
        run(admin, "truncate t");
        assertThat(copies()).isZero();
        assertThat(run(app, SELECT)).isEmpty();
    }

    @Test
    void aBackupHasNoCopiesAndARestoreStopsAnOpenWriter() {
        var files = new MemoryLocation();
        var client = admin.process().client();
        var progress = new Progress(0, _ -> {});
        Manifest backup =
                on(
                        admin.process(),
                        () ->
                                new BackupJob(client, files, progress)
                                        .run(
                                                TableSelection.ALL,
                                                Optional.empty(),
                                                Optional.empty()));
        var saved = backup.tables().getFirst().read(files);
        for (var row = saved.next(); row != null; row = saved.next())
            assertThat(VersionCopy.isCopy(row.routingKey(), row.values().getFirst().bytes()))
                    .isFalse();
        run(app, UPDATE, "begin", "insert into t values (200, 0)");
        var options = new RestoreOptions(Map.of(), Optional.empty(), Optional.empty(), true);
        on(
                admin.process(),
                () -> RestoreJob.prepare(client, files, backup.tables(), options, progress).run());
        assertCommitFails();
        assertThat(run(app, "select n from t")).containsExactly(0L, 0L, 0L);
    }

    @Test
    void aLeaseThatAnEarlierReleaseHasNotRecalledIsReplaced() {
        CapstanClient client = admin.process().client();
        Bytes original = StorageKeys.CATALOG_VERSION;
        // Its restore raises the version, and knows nothing of leases.
        on(
                admin.process(),
                () ->
                        client.transact(tx -> {
                            Table main = client.table("sql.capstan");
                            tx.put(
                                    main,
                                    original,
                                    Bytes.ofLong(
                                            tx.get(main, original).orElseThrow().value().longAt(0)
                                                    + 1));
                            return true;
                        }));
        for (int round = 0; round < 6; round++) {
            run(app, "select n from t where id = 50", SELECT);
            pass(1);
        }
        usedKeys.clear();
        run(app, SELECT);
        assertThat(usedKeys).isNotEmpty().doesNotContain(original);
    }

    private void assertCommitFails() {
        assertThatThrownBy(() -> run(app, "commit"))
                .isInstanceOfSatisfying(
                        SqlException.class,
                        error -> assertThat(error.state().code()).isEqualTo("40001"));
    }

    private long copies() {
        return on(
                admin.process(),
                () -> {
                    List<Boolean> areCopies = new ArrayList<>();
                    admin.process()
                            .client()
                            .table("sql.capstan")
                            .scan(
                                    Bytes.EMPTY,
                                    Bytes.EMPTY,
                                    row ->
                                            areCopies.add(
                                                    VersionCopy.isCopy(row.key(), row.value())
                                                            && !SchemaLeaseRows.isOne(row.key())));
                    return areCopies.stream().filter(isCopy -> isCopy).count();
                });
    }
}
