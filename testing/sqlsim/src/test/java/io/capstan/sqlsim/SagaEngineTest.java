package io.capstan.sqlsim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.capstan.backup.cluster.TableSelection;
import io.capstan.backup.format.Manifest;
import io.capstan.backup.job.BackupJob;
import io.capstan.backup.job.Progress;
import io.capstan.backup.job.RestoreJob;
import io.capstan.backup.job.RestoreOptions;
import io.capstan.client.ReadOptions;
import io.capstan.client.net.CapstanClient;
import io.capstan.client.saga.KeyOperation;
import io.capstan.client.saga.RetryPolicy;
import io.capstan.client.saga.SagaAction;
import io.capstan.client.saga.SagaDefinition;
import io.capstan.client.saga.SagaState;
import io.capstan.client.saga.SagaStatus;
import io.capstan.client.saga.SagaStep;
import io.capstan.client.saga.SagaValue;
import io.capstan.client.saga.SqlStatement;
import io.capstan.client.saga.wire.SagaRows;
import io.capstan.core.Bytes;
import io.capstan.core.access.Grant;
import io.capstan.core.access.Permissions;
import io.capstan.core.secret.SecretKeys;
import io.capstan.kernel.memory.NodeMemory;
import io.capstan.saga.engine.SagaEngine;
import io.capstan.saga.engine.SagasForSql;
import io.capstan.saga.engine.port.HttpAnswer;
import io.capstan.saga.engine.port.HttpCall;
import io.capstan.saga.engine.port.HttpCaller;
import io.capstan.saga.engine.port.SagaPorts;
import io.capstan.saga.store.SagaListing;
import io.capstan.sqlsim.process.SqlConnection;
import io.capstan.sqlsim.process.SqlProcess;
import io.capstan.sqlsim.program.MemoryLocation;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class SagaEngineTest extends SimulatedSqlCases implements HttpCaller {
    private static final SagaStep CALL =
            SagaStep.of("call", SagaAction.http("POST", "http://service/"))
                    .withRetry(new RetryPolicy(100, Duration.ofSeconds(2), Duration.ofSeconds(2)));
    private static final SagaStep ORDER =
            SagaStep.of(
                            "order",
                            sql("INSERT INTO orders VALUES (1, $1) RETURNING id", "${input.name}"))
                    .compensatedBy(sql("DELETE FROM orders WHERE id = $1", "${steps.order.id}"));
    private static final SagaValue.Fields INPUT =
            SagaValue.fields(Map.of("name", "'); DROP TABLE orders; --"));

    private final List<HttpCall> calls = new ArrayList<>();
    private final NodeMemory memory = NodeMemory.ofOneThread(1 << 20);
    private List<Grant> grants = List.of(Grant.EVERYTHING);
    private SecretKeys keys = SecretKeys.NONE;
    private int status = 503;
    private boolean exhaustsHeap;
    private SqlConnection connection;
    private SagaEngine engine;

    @BeforeEach
    void startEngine() {
        connection = connect(1);
        run(connection, "CREATE TABLE orders (id int PRIMARY KEY, name text)");
        newEngine();
    }

    private void newEngine() {
        SqlProcess process = connection.process();
        Executor threads = task -> process.startThread(0, task, () -> {});
        engine =
                new SagaEngine(
                        process.client(),
                        new SagaPorts(
                                "n1",
                                threads,
                                this,
                                process::open,
                                _ -> new Permissions(grants),
                                memory,
                                () -> keys));
        process.useSagas(new SagasForSql(engine));
        engine.start();
    }

    @Override
    public Optional<String> refusal(URI url) {
        return Optional.empty();
    }

    @Override
    public CompletionStage<HttpAnswer> send(HttpCall call) {
        if (exhaustsHeap) throw new OutOfMemoryError("Java heap space");
        calls.add(call);
        if (call.method().equals("PUT"))
            return CompletableFuture.completedStage(new HttpAnswer.TooLarge(1));
        return CompletableFuture.completedStage(
                new HttpAnswer.Response(status, new SagaValue.Null(), Duration.ZERO));
    }

    private static SagaAction sql(String text, String... parameters) {
        return SagaAction.sql("capstan", SqlStatement.of(text, parameters));
    }

    private <T> T call(Supplier<T> work) {
        return on(connection.process(), work);
    }

    private SagaStatus start(String id, SagaStep... steps) {
        SagaDefinition saga =
                Stream.of(steps)
                        .reduce(
                                SagaDefinition.named("trip"),
                                SagaDefinition::then,
                                (one, _) -> one);
        return call(() -> engine.run("ann", id, saga, INPUT));
    }

    private SagaStatus after(int seconds, String id) {
        pass(seconds);
        return call(() -> engine.find(id)).orElseThrow();
    }

    @Test
    void aStepWritesAnAvailableTableAndItsCompensationSeesThat() {
        run(
                connection,
                "CREATE TABLE baskets (id int PRIMARY KEY, n int) WITH (replication = multi_primary, shards = 1)");
        start(
                "a",
                SagaStep.of("fill", sql("INSERT INTO baskets VALUES (1, 5)"))
                        .compensatedBy(sql("UPDATE baskets SET n = n - 1")),
                SagaStep.of("fail", sql("INSERT INTO orders VALUES (NULL)")));
        pass(3);
        assertThat(run(connection, "SELECT n FROM baskets")).containsExactly(4L);
    }

    @Test
    void aStepThatItsTableCannotTakeIsRefusedAtTheStart() {
        run(
                connection,
                "CREATE TABLE visits (id int PRIMARY KEY) WITH (replication = quorum, conditional = on, shards = 1)");
        for (String statement :
                List.of("DELETE FROM visits WHERE id = 1", "SELECT id FROM visits FOR UPDATE"))
            assertThatThrownBy(() -> start("a", ORDER, SagaStep.of("visit", sql(statement))))
                    .hasMessageContaining("visits");
        assertThat(run(connection, "SELECT id FROM orders")).isEmpty();
    }

    @Test
    void aSealedSagaWaitsForANodeWithItsKey() {
        SecretKeys right = SecretKeys.of(Bytes.utf8("k".repeat(SecretKeys.KEY_BYTES)));
        keys = right;
        start("a", CALL);
        pass(1);
        engine.close();
        keys = SecretKeys.NONE;
        newEngine();
        call(() -> engine.find("a"));
        status = 200;

        assertThat(after(15, "a").state()).isEqualTo(SagaState.RUNNING);
        assertThatThrownBy(() -> start("a", CALL)).hasMessageContaining(right.sealingId());

        keys = right;
        assertThat(after(15, "a").state()).isEqualTo(SagaState.DONE);
    }

    @Test
    void aSagaRunsOncePerIdAndOnlyWithWhatItsOwnerMayDoThen() {
        SagaStep put =
                SagaStep.of("put", SagaAction.transaction(new KeyOperation.Put("notes", "k", "v")));
        assertThatThrownBy(() -> start("a", ORDER, put))
                .hasMessageEndingWith("step put: there is no table notes");
        assertThatThrownBy(() -> start("a", SagaStep.of("end", sql("COMMIT"))))
                .hasMessageContaining("not one SELECT");
        call(() -> {
            connection.process().client().createTable("notes", Map.of());
            return true;
        });

        start("a", ORDER, CALL, put);
        start("a", ORDER, CALL, put);
        assertThatThrownBy(() -> start("a", ORDER)).hasMessageStartingWith("CAP-2002");
        start("b", ORDER);
        assertThat(after(1, "b").detail()).contains("23505");
        assertThat(run(connection, "SELECT length(name) FROM orders")).containsExactly(25L);

        grants = List.of();
        status = 200;
        assertThat(after(3, "a").detail()).contains("user ann lacks the privilege write");
        assertThat(run(connection, "SELECT id FROM orders")).isEmpty();
        SagaListing first = call(() -> engine.list(Optional.empty(), false, Bytes.EMPTY, 1));
        SagaListing second = call(() -> engine.list(Optional.empty(), false, first.next(), 1));
        assertThat(Stream.of(first, second).map(page -> page.sagas().getFirst().id()))
                .containsExactly("b", "a");
    }

    @Test
    void aRestoredSagaCallsNobodyUntilItIsResumed() {
        start("a", ORDER, CALL);
        pass(1);
        CapstanClient client = connection.process().client();
        var files = new MemoryLocation();
        var progress = new Progress(0, _ -> {});
        Manifest backup =
                call(() ->
                        new BackupJob(client, files, progress)
                                .run(TableSelection.ALL, Optional.empty(), Optional.empty()));
        var options = new RestoreOptions(Map.of(), Optional.empty(), Optional.empty(), true);
        call(() -> RestoreJob.prepare(client, files, backup.tables(), options, progress).run());
        status = 200;
        calls.clear();

        assertThat(after(12, "a").state()).isEqualTo(SagaState.PAUSED);
        assertThat(calls).isEmpty();
        call(() -> engine.resume("a", "root", false));
        assertThat(after(3, "a").state()).isEqualTo(SagaState.DONE);
        assertThat(run(connection, "SELECT id FROM orders")).containsExactly(1L);
        assertThat(
                        call(() ->
                                        client.table(SagaRows.TABLE)
                                                .page(
                                                        Bytes.EMPTY,
                                                        Bytes.utf8("p"),
                                                        9,
                                                        Bytes.EMPTY,
                                                        ReadOptions.DEFAULT))
                                .rows())
                .as("leases, runners and marks")
                .isEmpty();
    }

    @Test
    void arraysAndJsonKeepTheirStructureForServicesAndForLaterStatements() {
        run(connection, "CREATE TABLE copies (a int[], t text[], j jsonb, s jsonb, js jsonb[])");
        String values =
                """
                '{{1,2},{3,NULL}}'::int[] a, ARRAY['x"y', 'NULL'] t, '{"k": [1.50]}'::jsonb j,
                '"word"'::jsonb s, ARRAY['[1]', '"2"']::jsonb[] js\
                """;
        String[] fields =
                Stream.of("a", "t", "j", "s", "js")
                        .map(name -> "${steps.read." + name + "}")
                        .toArray(String[]::new);
        status = 200;

        start(
                "a",
                SagaStep.of("read", sql("SELECT " + values)),
                SagaStep.of(
                        "send",
                        SagaAction.http("POST", "http://service/").withBody(List.of(fields))),
                SagaStep.of("copy", sql("INSERT INTO copies VALUES ($1, $2, $3, $4, $5)", fields)));

        assertThat(after(2, "a").state()).isEqualTo(SagaState.DONE);
        assertThat(calls.getFirst().body())
                .contains(
                        """
                        [[[1,2],[3,null]],["x\\"y","NULL"],{"k":[1.50]},"word",[[1],"2"]]\
                        """);
        assertThat(
                        run(
                                connection,
                                "SELECT count(*) FROM copies NATURAL JOIN (SELECT "
                                        + values
                                        + ") v"))
                .containsExactly(1L);
    }

    @Test
    void aRequestThatWasRedirectedAfterItsWorkIsCompensated() {
        status = 302;
        start(
                "a",
                CALL.withRetry(RetryPolicy.DEFAULT.withAttempts(1))
                        .compensatedBy(SagaAction.http("DELETE", "http://service/")));
        pass(1);

        assertThat(calls).extracting(HttpCall::method).startsWith("POST", "DELETE");
    }

    @Test
    void aStepThatExhaustsTheHeapFailsAlone() {
        exhaustsHeap = true;
        start("a", CALL.withRetry(RetryPolicy.DEFAULT.withAttempts(1)));

        assertThat(after(1, "a").state()).isEqualTo(SagaState.FAILED);
        assertThat(after(0, "a").detail()).endsWith("out of memory");
    }

    @Test
    void aUsedUpMemoryBudgetRefusesNewSagasAndLetsTheRunningOnesEnd() {
        start("a", CALL);
        pass(1);
        assertThat(memory.usedBytes()).isPositive();
        memory.add(memory.limitBytes());

        assertThatThrownBy(() -> start("b", CALL)).hasMessageStartingWith("CAP-1103");
        status = 200;
        assertThat(after(3, "a").state()).isEqualTo(SagaState.DONE);
        assertThat(memory.usedBytes()).isEqualTo(memory.limitBytes());
    }

    private static String startInSql(String id, String input) {
        return "SELECT length(capstan_start_saga('"
                + id
                + "', $${name: add, steps: [{name: a, sql: [{statement: 'INSERT INTO orders VALUES ($1)',"
                + " parameters: ['${input.id}']}]}]}$$, '"
                + input
                + "'))";
    }

    @Test
    void aSagaOfSqlRunsExactlyIfItsTransactionCommits() {
        run(connection, startInSql("alone", "{\"id\": 1}"), startInSql("alone", "{\"id\": 1}"));
        run(connection, "BEGIN", startInSql("undone", "{\"id\": 2}"), "ROLLBACK");
        run(
                connection,
                "BEGIN ISOLATION LEVEL SERIALIZABLE",
                startInSql("kept", "{\"id\": 3}"),
                "SAVEPOINT s",
                startInSql("taken-back", "{\"id\": 4}"),
                "ROLLBACK TO s");
        pass(10);
        assertThat(run(connection, "SELECT count(*) FROM capstan_sagas")).containsExactly(1L);
        run(
                connection,
                "COMMIT",
                "SET capstan.consistency = eventual",
                startInSql("weak", "{\"id\": 5}"));
        pass(2);
        assertThat(run(connection, "SELECT id FROM orders")).containsExactly(1L, 3L, 5L);
        assertThat(run(connection, "SELECT count(*) FROM capstan_sagas WHERE state = 'done'"))
                .containsExactly(3L);
        assertThat(run(connection, "SELECT (steps->0->>'attempts')::int FROM capstan_saga('kept')"))
                .containsExactly(1L);
    }

    @Test
    void aTransactionPlansADefinitionOnceForEachOwner() {
        run(connection, "CREATE USER bob", "GRANT ALL ON orders TO bob", "CREATE USER ann");
        run(connection, "BEGIN", "SET ROLE bob", startInSql("a", "{\"id\": 1}"));
        run(connect(2), "REVOKE ALL ON orders FROM bob");
        run(connection, startInSql("b", "{\"id\": 2}"), "SET ROLE ann");
        assertThatThrownBy(() -> run(connection, startInSql("c", "{\"id\": 3}")))
                .hasMessageContaining("permission denied");
    }

    @Test
    void sqlRefusesMistakesAndShowsOnlyOwnSagas() {
        run(connection, startInSql("a", "{\"id\": 1}"), "CREATE ROLE bob LOGIN");
        assertThatThrownBy(() -> run(connection, startInSql("a", "{\"id\": 2}")))
                .hasMessageContaining("CAP-2002");
        assertThatThrownBy(() -> run(connection, startInSql("b", "{}")))
                .hasMessage("line 1 of the saga: the input id is missing");
        assertThatThrownBy(() -> run(connection, "SELECT capstan_start_saga('b', NULL)"))
                .hasMessageContaining("NULL");
        assertThatThrownBy(() -> run(connection, "SET ROLE bob", startInSql("b", "{\"id\": 2}")))
                .hasMessageContaining("permission denied");
        assertThat(
                        run(
                                connection,
                                "SELECT 1 FROM capstan_sagas UNION ALL SELECT 1 FROM capstan_saga('a')"))
                .isEmpty();
        run(connection, "RESET ROLE", "CREATE ROLE staff", "SET ROLE staff");
        assertThatThrownBy(() -> run(connection, startInSql("b", "{}")))
                .hasMessageContaining("cannot own a saga");
    }

    @Test
    void eachDatabaseAndOwnerHasItsOwnIds() {
        String start =
                "SELECT length(capstan_start_saga('a', '{name: other, steps: [{name: one, sql: select 1}]}'))";
        run(connection, "CREATE USER bob");
        SqlConnection stranger =
                call(() -> new SqlConnection(connection.process(), "capstan", 9, false, _ -> {}));
        run(stranger, "SET ROLE bob", "BEGIN", start);
        run(connection, startInSql("a", "{\"id\": 1}"));
        run(stranger, "COMMIT");
        assertThat(
                        run(
                                connection,
                                "SELECT 1 FROM capstan_saga('a') WHERE name = 'add' AND id = 'a'"))
                .hasSize(1);
        assertThat(call(() -> engine.find("a", Optional.of("bob"))).orElseThrow().name())
                .isEqualTo("other");
        assertThatThrownBy(() -> call(() -> engine.find("a")))
                .hasMessageContainingAll("a@capstan.", "@bob");
    }

    private SqlConnection connectTo(String database, int number) {
        return call(
                () -> new SqlConnection(connection.process(), database, number, false, _ -> {}));
    }

    @Test
    void idsStayWithARenamedDatabaseAndPassToNoCopy() {
        String start = startInSql("a", "{\"id\": 1}");
        run(connection, "CREATE DATABASE s");
        run(connectTo("s", 7), "CREATE TABLE orders (id int)", start);
        pass(2);
        run(connection, "ALTER DATABASE s RENAME TO s2", "CREATE DATABASE s TEMPLATE s2");
        SqlConnection renamed = connectTo("s2", 8);
        SqlConnection copy = connectTo("s", 9);
        assertThat(run(renamed, "SELECT 1 FROM capstan_sagas")).hasSize(1);
        assertThat(run(copy, "SELECT 1 FROM capstan_sagas")).isEmpty();
        run(renamed, start);
        run(copy, start);
        pass(2);
        assertThat(run(renamed, "TABLE orders")).hasSize(1);
        assertThat(run(copy, "TABLE orders")).hasSize(2);
    }

    @Test
    void ownersShareTheirIdsUnderTheEarlierRules() {
        String start = startInSql("a", "{\"id\": 1}");
        run(
                connection,
                "CREATE USER bob SUPERUSER",
                "ALTER DATABASE capstan SET capstan.earlier_rules = on",
                start);
        assertThatThrownBy(() -> run(connection, "SET ROLE bob", start))
                .hasMessageContaining("CAP-2002");
        run(
                connection,
                "RESET ROLE",
                "ALTER DATABASE capstan SET capstan.earlier_rules = off",
                start);
        assertThat(run(connection, "SELECT 1 FROM capstan_sagas")).hasSize(1);
    }

    @Test
    void anAnswerThatIsTooLargeIsNoNull() {
        start(
                "a",
                SagaStep.of("call", SagaAction.http("PUT", "http://service/")),
                SagaStep.of("use", sql("INSERT INTO orders VALUES (1, $1)", "${steps.call}")));
        assertThat(after(2, "a").detail()).contains("has no value");
        assertThat(after(0, "a").steps().getFirst().error()).contains("more than 1 bytes");
    }

    @Test
    void slowStepsDoNotDelayTheSagasOfAnotherDatabase() {
        for (int i = 0; i < 33; i++)
            start("slow" + i, SagaStep.of("wait", sql("SELECT pg_sleep(20)")));
        run(connection, startInSql("a", "{\"id\": 1}"));
        assertThat(after(2, "a").state()).isEqualTo(SagaState.DONE);
    }
}
