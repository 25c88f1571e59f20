package io.capstan.acceptance.live;

import static io.capstan.acceptance.Retries.within;
import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.acceptance.process.ClusterNode;
import io.capstan.acceptance.process.ProcessCluster;
import io.capstan.acceptance.process.RunningCommand;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;

/// `capstan logs` on a secure cluster whose clocks differ by 400 ms.
final class LogsIT extends LiveFixture {
    private static final String EVENT = "(\"event.name\":\"[^\"]*\",\"body\":\"[^\"]*\")";

    @BeforeAll
    void startWithSkewedClocks() {
        cluster.useCertificates();
        n1.useJvmOptions("-Dcapstan.clock.offset_millis=200");
        n3.useJvmOptions("-Dcapstan.clock.offset_millis=-200");
        found(3);
        n1.useJvmOptions();
        createTable("orders", "--shards 1 --deadline 60");
    }

    @Step(1)
    void aTraceIsInCausalOrder() {
        for (ClusterNode node : List.of(n1, n3)) {
            String trace =
                    firstMatch(
                            "[0-9a-f]{32}",
                            node.succeeds("kv put a b --table orders --trace --deadline 60")
                                    .actual());
            assertThat(n2.command("logs --trace", trace).spawn().output())
                    .containsPattern("^\\S* DEBUG " + node.name() + "  received the request")
                    .containsSubsequence(
                            "began to serve",
                            "learned of",
                            "committed",
                            "sent the outcome",
                            "received the outcome");
        }
    }

    @Step(2)
    void readingThemNeedsAGrant() {
        createUserWithPassword("ann");
        n1.as("ann").command("logs").spawn().fails().contains("lacks the privilege read on system");
        n1.succeeds("grant read --table system --to ann");
    }

    @Step(3)
    void followingNeitherLosesNorRepeatsALine() {
        RunningCommand follower = n1.asContact().as("ann").command("logs --follow --json").spawn();
        restartCrashJoinAndFreeze(follower);
        List<String> logged = matches(EVENT, n1.wholeLog());
        assertThat(logged).isNotEmpty();
        within(
                10,
                () ->
                        assertThat(
                                        matches("^(?=.*\"node\":\"n1\").*" + EVENT, follower.out())
                                                .stream()
                                                .limit(logged.size()))
                                .containsExactlyInAnyOrderElementsOf(logged));
        follower.kill();
        assertThat(follower.out().lines()).doesNotHaveDuplicates();
        assertThat(follower.out()).doesNotContain(ProcessCluster.PASSWORD);
    }

    private void restartCrashJoinAndFreeze(RunningCommand follower) {
        follower.await("\"node\":\"n1\".*node.ready");
        n1.restart();
        follower.await("n1 answers again");
        crashAndRestart(n2);
        follower.await("n2 has restarted without an orderly stop");
        awaitLeaders();
        start(n4);
        follower.await("\"node\":\"n4\".*node.ready");
        n3.pause();
        follower.await("n3 does not answer");
        follower.await("\"node\":\"n4\".*considered dead.*n3");
        n3.resume();
    }

    @Step(4)
    void followingEndsWhenItsOutputIsClosed() throws IOException {
        Process follower = capstan.command("logs --follow").builder().start();
        cluster.<AutoCloseable>closeLater(follower::destroyForcibly);
        follower.getInputStream().close();
        assertThat(follower.onExit().thenApply(Process::exitValue))
                .succeedsWithin(Duration.ofMinutes(1))
                .isEqualTo(0);
    }
}
