package io.capstan.sqlsim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.capstan.client.net.CapstanClient;
import io.capstan.core.feed.FeedOptions;
import io.capstan.core.request.Command;
import io.capstan.core.request.CommitRequest;
import io.capstan.core.request.NodeOperation;
import io.capstan.core.request.Result;
import io.capstan.sqlsim.process.SqlConnection;
import io.capstan.sqlstore.change.SqlFeed;
import java.time.Duration;
import java.util.List;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A `COPY` into an empty table from an earlier transaction, and what other sessions see of it.
@Tag("slow")
class EmptyTableLoadsTest extends SimulatedSqlCases {
    private static final long ROWS = 40;

    private SqlConnection loader;
    private SqlConnection other;
    private long loadedRows;
    private long stagingSteps;

    @Override
    void answered(NodeOperation operation, Result result) {
        if (operation instanceof Command.EvaluatedWrite block)
            loadedRows += block.mutations().size();
        if (operation instanceof CommitRequest commit && commit.staging().isPresent())
            stagingSteps++;
    }

    @BeforeEach
    void connectTwo() {
        loader = connect(1);
        other = connect(2);
        run(loader, "set capstan.staging_threshold = 10");
    }

    private void copy() {
        copy(() -> {});
    }

    private void copy(Runnable meanwhile) {
        copy(ROWS, meanwhile);
    }

    /// `meanwhile` runs on the loader's thread, before this row arrives.
    private void copy(long row, Runnable meanwhile) {
        Stream<String> lines =
                LongStream.rangeClosed(1, ROWS)
                        .mapToObj(id -> {
                            if (id == row) meanwhile.run();
                            return id + "\t" + id;
                        });
        on(loader.process(), () -> loader.copy("copy t (id, v) from stdin", lines.iterator()));
    }

    private SqlConnection besideLoader() {
        return on(
                loader.process(),
                () -> new SqlConnection(loader.process(), "capstan", 9, false, _ -> {}));
    }

    private void requireRows(long count) {
        assertThat(run(other, "select count(*) from t")).containsExactly(count);
        assertThat(run(other, "check table t")).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "(id int primary key, v int)",
                "(id int, v int)",
                "(id int primary key, v int) with (partitioning = hash)"
            })
    void itWritesEachRowOnce(String definition) {
        run(loader, "create table t " + definition);

        copy();

        assertThat(loadedRows).isEqualTo(ROWS);
        assertThat(stagingSteps).isZero();
        requireRows(ROWS);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"insert into t values (0)", "begin", "alter table t split at values (20)"})
    void itIsStagedOtherwise(String before) {
        run(loader, "create table t (id int primary key, v int)", before);

        copy();

        assertThat(loadedRows).isZero();
        assertThat(stagingSteps).isPositive();
    }

    @Test
    void itNeedsOnlyTheRightToInsert() {
        run(
                loader,
                "create table t (id int primary key, v int unique)",
                "create role loader",
                "grant insert on t to loader",
                "set role loader");

        copy();

        assertThat(stagingSteps).isZero();
        requireRows(ROWS);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aWriterNeitherWaitsNorLosesItsRow(boolean staysOpen) {
        run(
                loader,
                "create table t (id int, v int unique, big text default repeat('x', 5000))",
                "set capstan.chunk_threshold = 2");
        SqlConnection writer = besideLoader();
        if (staysOpen) run(writer, "begin");

        copy(() -> writer.execute("insert into t values (0, 0)"));
        if (staysOpen)
            run(writer, "insert into t values (-1, -1)", "delete from t where id < 0", "commit");

        run(loader, "vacuum");
        requireRows(ROWS + 1);
        assertThat(run(other, "select sum(length(big)) from t")).containsExactly(5000 * (ROWS + 1));
    }

    @Test
    void aKeyThatAWriterHasTakenMeanwhileIsADuplicate() {
        run(loader, "create table t (id int primary key, v int)");
        SqlConnection writer = besideLoader();

        assertThatThrownBy(() -> copy(() -> writer.execute("insert into t values (3, 0)")))
                .hasMessageContaining("duplicate key");

        requireRows(1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"alter v set statistics 5", "set (fillfactor = 70)"})
    void itSurvivesAChangeOfTheTablesOptions(String change) {
        run(loader, "create table t (id int primary key, v int)");
        SqlConnection second = besideLoader();

        copy(() -> second.execute("alter table t " + change));

        requireRows(ROWS);
    }

    @Test
    void aCopyIntoAChildSurvivesTheLoadOfItsParent() {
        run(
                loader,
                "create table p (id int primary key)",
                "create table t (id int, v int references p)");
        SqlConnection second = besideLoader();
        run(second, "set capstan.staging_threshold = 10");
        Stream<String> parents = LongStream.rangeClosed(1, ROWS).mapToObj(Long::toString);

        copy(5, () -> second.copy("copy p from stdin", parents.iterator()));

        requireRows(ROWS);
    }

    @Test
    void twoAtOnceKeepAllTheirRows() {
        run(loader, "create table t (id int, v int)");
        SqlConnection second = besideLoader();
        run(second, "set capstan.staging_threshold = 10");
        List<String> lines = LongStream.rangeClosed(1, ROWS).mapToObj(id -> id + "\t0").toList();

        copy(() -> second.copy("copy t from stdin", lines.iterator()));

        requireRows(2 * ROWS);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "deferrable initially deferred"})
    void itChecksForeignKeys(String timing) {
        run(
                loader,
                "create table p as select generate_series(2, 40) id",
                "alter table p add primary key (id)",
                "create table t (id int primary key, v int references p " + timing + ")");
        assertThatThrownBy(this::copy).hasMessageContaining("violates foreign key");
        SqlConnection writer = besideLoader();
        assertThatThrownBy(() -> copy(() -> writer.execute("insert into t values (0, 2)")))
                .hasMessageContaining("violates foreign key");
        run(loader, "insert into p values (1)", "delete from t");

        copy();

        requireRows(ROWS);
    }

    @ParameterizedTest
    @ValueSource(strings = {"read committed", "repeatable read"})
    void anOpenReaderSeesWhatItsLevelPromises(String level) {
        run(loader, "create table t (id int primary key, v int)");
        run(
                other,
                "begin isolation level " + level,
                "lock t in access share mode",
                "select from t");

        copy();

        assertThat(stagingSteps).isZero();
        assertThat(run(other, "select count(*) from t"))
                .containsExactly(level.endsWith("committed") ? ROWS : 0);
        run(other, "commit");
    }

    @Test
    void aSerializableReaderOfTheEmptyTableCannotWriteAfterIt() {
        run(loader, "create table t (id int primary key, v int)", "create table u (n int)");
        run(other, "begin isolation level serializable", "insert into u select count(*) from t");

        copy();

        assertThatThrownBy(() -> run(other, "commit"))
                .hasMessageContaining("run the transaction again");
    }

    @Test
    void aSessionReadsItsRowsAtAReplica() {
        run(loader, "create table t (id int primary key, v int)");
        run(other, "table t");

        copy();

        assertThat(
                        run(
                                loader,
                                "set capstan.consistency = 'read_your_writes'",
                                "select count(*) from t"))
                .containsExactly(ROWS);
    }

    @ParameterizedTest
    @ValueSource(ints = {5, 25})
    void aSchemaChangeThatWaitsForItFollowsIt(int afterRow) {
        run(loader, "create table t (id int primary key, v int)");
        SqlConnection migration = connect(3);

        copy(
                afterRow,
                () -> {
                    migration
                            .process()
                            .startThread(
                                    0,
                                    () -> migration.execute("alter table t add n int default 1"),
                                    () -> {});
                    loader.process().sleep(2_000);
                });
        pass(5);

        assertThat(run(other, "select sum(n) from t")).containsExactly(ROWS);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aFeedGetsItsRowsAsInsertsAfterAllEarlierChanges(boolean resumes) {
        run(loader, "create table t (id int primary key, v int)");
        CapstanClient client = other.process().client();
        SqlFeed feed =
                on(
                        other.process(),
                        () -> SqlFeed.start(client, "capstan", "t", FeedOptions.DEFAULT, () -> 0));
        run(loader, "insert into t values (1, 0)", "delete from t");
        copy();
        run(loader, "update t set v = 0 where id = 1", "vacuum");

        var operations = new StringBuilder();
        for (int i = 0; i < 100 && operations.length() < ROWS + 3; i++) {
            SqlFeed present = feed;
            for (String line :
                    on(other.process(), () -> present.next(Duration.ofSeconds(1)).lines()))
                operations.append(line.replaceAll(".*\"op\":\"(.).*", "$1"));
            if (!resumes) continue;
            feed =
                    on(
                            other.process(),
                            () -> {
                                present.close();
                                return SqlFeed.resume(
                                        client,
                                        "capstan",
                                        "t",
                                        present.cursor(),
                                        FeedOptions.DEFAULT,
                                        () -> 0);
                            });
        }

        assertThat(stagingSteps).isZero();
        assertThat(operations).hasToString("cd" + "c".repeat((int) ROWS) + "u");
    }
}
