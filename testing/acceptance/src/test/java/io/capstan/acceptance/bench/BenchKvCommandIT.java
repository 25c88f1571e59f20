package io.capstan.acceptance.bench;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.cli.Capstan;
import io.capstan.cli.common.ExitCode;
import io.capstan.cli.common.Terminal;
import io.capstan.core.catalog.NodeEntry;
import io.capstan.server.local.LocalCluster;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Runs `capstan bench kv` briefly on three real nodes in this process. Checks the output's format,
/// not the measured values.
@Tag("slow")
class BenchKvCommandIT {
    @TempDir static Path folder;
    private static LocalCluster cluster;

    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();

    @BeforeAll
    static void startTheCluster() {
        cluster =
                LocalCluster.start(
                        new LocalCluster.Plan(folder.resolve("data"), 3, OptionalInt.of(0), false));
        BenchKvCommandIT first = new BenchKvCommandIT();
        assertThat(first.run("table", "create", "bench", "--shards", "1", "--deadline", "60"))
                .as(first.err.toString())
                .isZero();
        assertThat(first.run("table", "create", "three", "--shards", "3", "--deadline", "60"))
                .isZero();
    }

    @AfterAll
    static void stopTheCluster() {
        cluster.close();
    }

    private int run(String... args) {
        List<String> whole = new ArrayList<>(List.of(args));
        whole.add("--server");
        whole.add(
                cluster.entries().stream()
                        .map(NodeEntry::address)
                        .collect(Collectors.joining(",")));
        return Capstan.run(
                new Terminal(new PrintWriter(out, true), new PrintWriter(err, true), false),
                whole.toArray(String[]::new));
    }

    private int bench(String... args) {
        List<String> whole = new ArrayList<>(List.of("bench", "kv", "--table", "bench"));
        whole.addAll(List.of("--keys", "200", "--warm", "0s", "--count", "300ms"));
        whole.addAll(List.of(args));
        return run(whole.toArray(String[]::new));
    }

    @Test
    void everyInFlightNumberGivesALineWithThroughputAndLatencies() {
        assertThat(bench("--op", "put", "--in-flight", "1,8"))
                .as(err.toString())
                .isEqualTo(ExitCode.OK);
        assertThat(out.toString().lines()).hasSize(2).allMatch(l -> l.endsWith("errors 0"));
        assertThat(out.toString().lines().map(line -> line.replaceAll(" {2,}", " ")))
                .first()
                .asString()
                .matches("put in flight 1 [1-9][0-9,]*/s p50 .* client [0-9.]+, servers \\?.*");
    }

    @Test
    void operationsTakeTurnsAndEverySecondRoundReversesThem() {
        assertThat(bench("--op", "put,get", "--in-flight", "4", "--rounds", "2"))
                .as(err.toString())
                .isEqualTo(ExitCode.OK);
        assertThat(out.toString().lines().map(line -> line.substring(0, 3)))
                .containsExactly("put", "get", "get", "put");
    }

    @Test
    void everyFurtherTableGetsItsKeysAndItsLine() {
        assertThat(bench("--op", "get", "--in-flight", "4", "--beside", "three"))
                .as(err.toString())
                .isEqualTo(ExitCode.OK);
        assertThat(out.toString()).matches("bench +get .*errors 0\nthree +get .*errors 0\n");
    }

    @Test
    void getsReadTheKeysStoredBefore() {
        String self = Long.toString(ProcessHandle.current().pid());
        assertThat(
                        bench(
                                "--op=get",
                                "--in-flight=4",
                                "--connections=2",
                                "--value-size=100",
                                "--server-pids=" + self,
                                "--json"))
                .as(err.toString())
                .isEqualTo(ExitCode.OK);
        assertThat(out.toString())
                .hasLineCount(1)
                .startsWith(
                        "{\"op\":\"get\",\"in_flight\":4,\"connections\":2,\"value_bytes\":100,")
                .contains("\"client_cpu_seconds_per_1000\":", "\"server_cpu_seconds_per_1000\":")
                .endsWith("\"errors\":{}}\n");
        assertThat(run("kv", "get", "key000000000199", "--table", "bench")).isEqualTo(ExitCode.OK);
    }

    @ParameterizedTest
    @ValueSource(strings = {"txn-one-shard", "txn-two-shards", "txn-read", "txn-counter"})
    void transactionsRunWithoutErrors(String operation) {
        String[] args =
                ("bench kv --table three --keys 200 --warm 0s --count 300ms --in-flight 4 --op "
                                + operation)
                        .split(" ");
        int code = run(args);
        // On a busy machine, nothing may complete in so short a time.
        for (int i = 0; i < 5 && code != ExitCode.OK && err.toString().isEmpty(); i++)
            code = run(args);
        assertThat(code).as("%s%s", out, err).isEqualTo(ExitCode.OK);
        assertThat(out.toString().lines())
                .isNotEmpty()
                .allMatch(line -> line.startsWith(operation) && line.endsWith("errors 0"));
    }

    @Test
    void writesInTwoShardsNeedTwoShards() {
        assertThat(bench("--op", "txn-two-shards")).isEqualTo(ExitCode.FAILED);
        assertThat(err.toString()).contains("all keys are in one shard");
    }

    @Test
    void resultsBySecondRepeatNoJsonName() {
        run(
                "bench kv --table bench --keys 9 --warm 0s --count 1s --in-flight 1 --op put --by-second --json"
                        .split(" "));
        assertThat(out.toString())
                .containsOnlyOnce("\"seconds\":")
                .contains("\"seconds\":[{", "\"measured_seconds\":1.000");
    }

    @Test
    void anUnknownTableIsRefusedByName() {
        assertThat(run("bench", "kv", "--op", "put", "--table", "nowhere"))
                .isEqualTo(ExitCode.FAILED);
        assertThat(err.toString()).contains("CAP-1301", "nowhere").hasLineCount(1);
    }
}
