package io.capstan.acceptance.live;

import static io.capstan.acceptance.Retries.within;
import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.acceptance.Unchecked;
import io.capstan.acceptance.process.ClusterNode;
import io.capstan.acceptance.process.Commands;
import io.capstan.acceptance.process.ProcessCluster;
import io.capstan.acceptance.process.ProcessTest;
import io.capstan.acceptance.process.Release;
import io.capstan.client.net.CapstanClient;
import io.capstan.client.net.ClientBuilder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.IntConsumer;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.assertj.core.api.AbstractStringAssert;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

/// The base of the long tests with real processes. All tests of a class share one cluster: a
/// `@Test` is independent of the others, and a [Step] builds on those before it.
@ProcessTest
@Tag("deep")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(Step.Sequence.class)
@ExtendWith(Step.Sequence.class)
@Timeout(value = 30, unit = TimeUnit.MINUTES)
abstract class LiveFixture {
    static final String QUORUM = "--replication quorum --conflict lww";
    private static final int FULL_ROUNDS = 10;

    ProcessCluster cluster;
    ClusterNode n1;
    ClusterNode n2;
    ClusterNode n3;
    ClusterNode n4;
    ClusterNode n5;

    /// Commands that may use any node.
    Commands capstan;

    Commands offline;

    @BeforeAll
    final void takeCluster(ProcessCluster given) {
        cluster = given;
        cluster.useLauncherSettings();
        n1 = cluster.node(1);
        n2 = cluster.node(2);
        n3 = cluster.node(3);
        n4 = cluster.node(4);
        n5 = cluster.node(5);
        capstan = cluster.commands();
        offline = cluster.offline();
    }

    /// A size, duration or limit: `quick` by default, and `full` if the property `capstan.rounds`
    /// is 10, as in the deep check.
    static int scaled(int quick, int full) {
        int rounds = Math.clamp(Integer.getInteger("capstan.rounds", 1), 1, FULL_ROUNDS);
        return quick + (full - quick) * (rounds - 1) / (FULL_ROUNDS - 1);
    }

    /// Starts a new cluster of the first nodes. Those that start later join it, with the same
    /// options.
    final void found(int founders, String... options) {
        found(founders, _ -> Stream.of(options));
    }

    final void found(int founders, Function<ClusterNode, Stream<String>> options) {
        String join = cluster.addresses(founders);
        for (ClusterNode node : cluster.nodes())
            node.keepOptions(
                    Stream.concat(Stream.of("--join", join), options.apply(node))
                            .toArray(String[]::new));
        start(cluster.nodes().subList(0, founders).toArray(ClusterNode[]::new));
        awaitLeaders();
    }

    final void useRelease(Release release) {
        cluster.nodes().forEach(node -> node.useRelease(release));
    }

    static void start(ClusterNode... nodes) {
        for (ClusterNode node : nodes) node.start();
        for (ClusterNode node : nodes) node.awaitReady();
    }

    /// Kills them at the same moment.
    static void kill(ClusterNode... nodes) {
        assertThat(nodes).allMatch(ClusterNode::isAlive, "is alive");
        for (ClusterNode node : nodes)
            ProcessHandle.of(node.pid()).ifPresent(ProcessHandle::destroyForcibly);
        for (ClusterNode node : nodes) node.exitCode();
    }

    static void crashAndRestart(ClusterNode... nodes) {
        kill(nodes);
        start(nodes);
    }

    /// Ends the node as an upgrade does, and starts it with this program.
    static void restartWith(Release release, ClusterNode node) {
        assertThat(node.terminate()).as("%s ends in order", node.name()).isTrue();
        node.useRelease(release);
        start(node);
    }

    final void eraseCluster() {
        cluster.members().forEach(ClusterNode::erase);
    }

    /// Waits until every running node says that its groups have leaders.
    final void awaitLeaders() {
        for (ClusterNode node : cluster.members())
            if (node.isAlive())
                within(
                        30,
                        () -> assertThat(node.admin("/readyz")).containsPattern("^HTTP/... 200"));
    }

    final ClusterNode named(String name) {
        return cluster.node(Integer.parseInt(name.substring(1)));
    }

    /// The next of the first three nodes, in a circle.
    final ClusterNode after(ClusterNode node) {
        return cluster.nodes().get((cluster.nodes().indexOf(node) + 1) % 3);
    }

    /// The leader of the first shard that has one.
    final ClusterNode leaderOf(String table) {
        List<String> leaders = new ArrayList<>();
        within(
                60,
                () -> {
                    leaders.addAll(
                            matches(
                                    "\"leader\":\"(n\\d)\"",
                                    capstan.output("shard list --json", table)));
                    assertThat(leaders).isNotEmpty();
                });
        return named(leaders.getFirst());
    }

    final List<String> shardsOf(String table) {
        return matches("^s\\d+", capstan.output("shard list", table));
    }

    final ImportedTable createTable(String name, String options) {
        n1.succeeds("table create " + name + " " + options);
        return new ImportedTable(cluster, name);
    }

    final ClientBuilder clientBuilder() {
        ClientBuilder builder = CapstanClient.builder();
        cluster.members().forEach(node -> builder.contact(node.address()));
        return builder;
    }

    final void createUserWithPassword(String name) {
        n1.succeeds("user create", name, "--new-password-file", cluster.passwordFile());
    }

    /// The node must end by itself before it is ready. Goes on with its log.
    static AbstractStringAssert<?> refusesToStart(ClusterNode node) {
        assertThat(node.start().readyLine()).isEmpty();
        assertThat(node.exitCode()).as(node.log()).isOne();
        return assertThat(node.log());
    }

    final void assertNoDefectIsLogged() {
        for (ClusterNode node : cluster.members())
            assertThat(matches("(?i)^.*(?:internal error|OutOfMemoryError).*", node.wholeLog()))
                    .as(node.name())
                    .isEmpty();
    }

    final Load repeat(int pauseMillis, IntConsumer operation) {
        return cluster.closeLater(new Load(pauseMillis, operation));
    }

    static <T> CompletableFuture<T> inBackground(Supplier<T> work) {
        return CompletableFuture.supplyAsync(work, Thread.ofPlatform().daemon()::start);
    }

    final Path file(String name) {
        return cluster.folder().resolve(name);
    }

    final Path write(String name, String text) {
        return Unchecked.get(() -> Files.writeString(file(name), text));
    }

    /// Only where the time itself matters; `Retries` waits for a state.
    static void letPass(long millis) {
        Unchecked.run(() -> Thread.sleep(Math.max(0, millis)));
    }

    static long millisOf(Runnable work) {
        long start = System.nanoTime();
        work.run();
        return (System.nanoTime() - start) / 1_000_000;
    }

    /// The last group of each match, or all of it. `^` and `$` match at each line.
    static List<String> matches(String pattern, String text) {
        return Pattern.compile(pattern, Pattern.MULTILINE)
                .matcher(text)
                .results()
                .map(match -> match.group(match.groupCount()))
                .toList();
    }

    static String firstMatch(String pattern, String text) {
        List<String> all = matches(pattern, text);
        assertThat(all).as("%s in%n%s", pattern, text).isNotEmpty();
        return all.getFirst();
    }
}
