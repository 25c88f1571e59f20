package io.capstan.acceptance.txn;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.capstan.cli.Capstan;
import io.capstan.cli.common.ExitCode;
import io.capstan.cli.common.Terminal;
import io.capstan.cli.txn.KvTxnCommand;
import io.capstan.client.net.Address;
import io.capstan.client.net.CapstanClient;
import io.capstan.client.net.Transaction;
import io.capstan.core.Bytes;
import io.capstan.server.local.LocalCluster;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.function.ToIntBiFunction;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

/// Runs `capstan kv txn` and `capstan txn` on a real node in this process, with two tables.
@Tag("slow")
class TransactionCommandsIT {
    @TempDir static Path folder;
    private static LocalCluster cluster;
    private static String address;
    private static CapstanClient client;

    private record Run(int code, String out, String err) {}

    @BeforeAll
    static void startTheCluster() {
        cluster =
                LocalCluster.start(
                        new LocalCluster.Plan(folder.resolve("data"), 1, OptionalInt.of(0), false));
        address = cluster.entries().getFirst().address();
        for (String table :
                List.of(
                        "demo --shards 3",
                        "other --shards 1",
                        "carts --shards 1 --replication quorum --conflict lww"))
            assertThat(run(("table create --replicas 1 --deadline 60 " + table).split(" ")).code())
                    .isZero();
        client = CapstanClient.to(Address.parseAll(address));
        outwaitTheTimestampsOfNewLeaders();
    }

    /// A new leader's timestamps are ahead of the clock, so another client's snapshot can lack its
    /// first commits. Each command here is a new client.
    private static void outwaitTheTimestampsOfNewLeaders() {
        for (String table : List.of("demo", "other"))
            client.table(table).scan(Bytes.EMPTY, Bytes.EMPTY, _ -> {});
        assertThat(pipe("get k", "--commit-wait").code()).isZero();
    }

    @AfterAll
    static void stopTheCluster() {
        client.close();
        cluster.close();
    }

    private static Run capture(ToIntBiFunction<Terminal, String[]> command, String... args) {
        StringWriter out = new StringWriter();
        StringWriter err = new StringWriter();
        int code =
                command.applyAsInt(
                        new Terminal(new PrintWriter(out), new PrintWriter(err), false),
                        Stream.concat(Stream.of(args), Stream.of("--server", address))
                                .toArray(String[]::new));
        return new Run(code, out.toString(), err.toString());
    }

    private static Run run(String... args) {
        return capture(Capstan::run, args);
    }

    private static Run pipe(String steps, String... options) {
        var in = new ByteArrayInputStream(steps.getBytes(StandardCharsets.UTF_8));
        return capture(
                (terminal, args) -> new CommandLine(new KvTxnCommand(terminal, in)).execute(args),
                options);
    }

    private static String file(String steps) throws IOException {
        return Files.writeString(Files.createTempFile(folder, "steps", ".txt"), steps).toString();
    }

    private static Transaction holding(String key) {
        Transaction transaction = client.begin();
        transaction.getForUpdate(client.table("demo"), Bytes.utf8(key));
        return transaction;
    }

    @Test
    void aFileCommitsInSeveralTablesAndShowConfirmsIt() throws IOException {
        Run done =
                run(
                        "kv",
                        "txn",
                        file(
                                """
                                add a1 1.50
                                savepoint s
                                delete a1
                                rollback to s
                                require a1 > 1
                                table other
                                put a2 'x y'
                                commit\
                                """));
        assertThat(done.out()).as(done.err()).startsWith("a1\t1.50\ncommitted ");
        assertThat(pipe("prefix a\ntable other\nscan a b\nget a1", "--read-only", "--linearizable"))
                .isEqualTo(new Run(0, "a1\t1.50\na2\t\"x y\"\na1\t(no row)\n", ""));
        assertThat(run("txn", "show", done.out().replaceFirst("(?s).* ", "")).out())
                .startsWith("committed: ");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "comm",
                "require b = 2\ncommit",
                "put b x\nadd b 1\ncommit",
                "table nowhere\nget b\ncommit",
                "table carts\nput b 1\ncommit"
            })
    void aFailureLeavesNoWriteAndNoLock(String rest) throws IOException {
        for (Run failed :
                List.of(pipe("add b 1\n" + rest), run("kv", "txn", file("add b 1\n" + rest)))) {
            assertThat(failed.code()).isEqualTo(ExitCode.FAILED);
            assertThat(failed.err())
                    .containsPattern(":[1-3]: ")
                    .contains("wrote nothing")
                    .hasLineCount(1);
        }
        assertThat(pipe("lock b nowait\nrollback").out()).startsWith("b\t(no row)\nrolled back");
    }

    @Test
    void aFileThatRollsBackShowsItsResultsAndWritesNothing() throws IOException {
        assertThat(run("kv", "txn", "--json", file("add c 2\nrollback")).out())
                .startsWith(
                        "{\"line\":1,\"table\":\"demo\",\"key\":\"c\",\"value\":\"2\"}\n"
                                + "{\"outcome\":\"rolled back\"");
        assertThat(pipe("get c").out()).contains("(no row)");
    }

    @Test
    void aFileIsRetriedAfterAConflictAndPrintsOnlyItsLastRun() throws IOException {
        String steps = file("get d\nadd d 1\ncommit");
        try (Transaction holder = holding("d")) {
            CompletableFuture<Run> blocked =
                    CompletableFuture.supplyAsync(() -> run("kv", "txn", steps));
            String list = "";
            while (!list.contains("waiting") && !blocked.isDone()) list = run("txn", "list").out();
            assertThat(list).containsPattern("waiting +demo .* d +" + holder.id());
            holder.put(client.table("demo"), Bytes.utf8("d"), Bytes.utf8("5"));
            holder.commit();
            assertThat(blocked.join().out()).startsWith("d\t5\nd\t6\ncommitted ").hasLineCount(3);
        }
    }

    @Test
    void aHeldRowIsRefusedSkippedOrAwaitedUntilTheDeadline() {
        try (Transaction _ = holding("e")) {
            assertThat(pipe("lock e shared nowait\ncommit").err()).contains("stdin:1: CAP-1803");
            assertThat(pipe("lock e e2 skip locked\nrollback").out())
                    .startsWith("e\t(locked, skipped)\ne2\t(no row)\n");
            assertThat(pipe("require e absent", "--isolation=snapshot", "--deadline=300ms").code())
                    .isEqualTo(ExitCode.FAILED);
        }
    }

    @Test
    void showDoesNotAbortATransactionThatHoldsLocks() {
        try (Transaction holder = holding("f")) {
            holder.put(client.table("demo"), Bytes.utf8("f"), Bytes.utf8("1"));
            Run shown = run("txn", "show", holder.id().toString());
            assertThat(shown.code()).isEqualTo(ExitCode.UNKNOWN);
            assertThat(shown.out()).startsWith("in progress: ").contains("holding");
            holder.commit();
        }
    }

    @Test
    void aThreePhaseCommitWritesAllTablesAndShowConfirmsIt() {
        Run done = pipe("put p1 1\ntable other\nput p2 2\ncommit", "--commit=3pc");
        assertThat(run("txn", "show", done.out().strip().replace("committed ", "")).out())
                .startsWith("committed: ");
        assertThat(pipe("get p1\ntable other\nget p2", "--linearizable").out())
                .isEqualTo("p1\t1\np2\t2\n");
        assertThat(run("kv", "txn", "--commit=4pc").err()).contains("use 2pc or 3pc, not '4pc'");
    }

    @Test
    void notCommittedIsFinal() {
        try (Transaction late = client.begin()) {
            late.put(client.table("demo"), Bytes.utf8("g"), Bytes.utf8("1"));
            assertThat(run("txn", "show", "--no-resolve", late.id().toString()).code())
                    .isEqualTo(ExitCode.UNKNOWN);
            assertThat(run("txn", "show", late.id().toString()).out())
                    .startsWith("not committed: ");
            assertThatThrownBy(late::commit).hasMessageContaining("CAP-1805");
        }
    }

    @Test
    void aForgottenOutcomeIsUnknown() {
        assertThat(run("txn", "show", "1-0000000000000001").code()).isEqualTo(ExitCode.UNKNOWN);
    }
}
