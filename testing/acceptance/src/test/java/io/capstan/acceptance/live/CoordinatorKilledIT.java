package io.capstan.acceptance.live;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.acceptance.process.ClusterNode;
import io.capstan.acceptance.process.RunningCommand;
import org.junit.jupiter.api.BeforeAll;

/// A coordinator and its client are killed between prepare and decision. Another transaction on the
/// same rows commits within two seconds, and nothing of the killed one remains.
///
/// The coordinator is a further node without replicas, so the time includes no election. Its links
/// are delayed, which leaves time to see the prepared part. All clients are connected beforehand.
final class CoordinatorKilledIT extends LiveFixture {
    private static final int LIMIT_MILLIS = 2000;

    private RunningCommand other;

    @BeforeAll
    void connectTheOtherClient() {
        cluster.addJvmOption("-Dcapstan.links=" + file("links"));
        found(3);
        createTable("debits", "--shards 1 --deadline 60");
        createTable("credits", "--shards 1 --deadline 60");
        other = n1.asContact().command("kv txn").spawn();
    }

    @Step(1)
    void aTwoPhaseCommitIsAborted() {
        killCoordinator(n4, "2pc", "prepared");
        assertTransferred(3);
    }

    @Step(2)
    void aThreePhaseCommitIsAborted() {
        killCoordinator(n5, "3pc", "voted");
        assertTransferred(6);
    }

    /// Three transfers of 1 commit. `state` is how `txn list` shows the prepared part.
    private void killCoordinator(ClusterNode coordinator, String protocol, String state) {
        start(coordinator);
        awaitLeaders();
        RunningCommand victim =
                coordinator.asContact().command("kv txn --commit", protocol).spawn();
        transfer(victim);
        transfer(other);
        RunningCommand watcher = n2.asContact().command("txn list --watch").spawn();
        watcher.await("^no transaction");
        write("links", coordinator.address() + " 400ms\n");
        letPass(200);
        // Without locks, only the prepared part stands in the way.
        victim.type("table debits", "put alice -1000", "table credits", "put bob 1000", "commit");
        String id = watcher.await("^(\\S+).* " + state + " +credits ");
        long millis =
                millisOf(() -> {
                    victim.process().destroyForcibly();
                    kill(coordinator);
                    transfer(other);
                });
        watcher.await(" waiting .*" + id);
        watcher.kill();
        n1.prints("txn show --deadline 60", id).startsWith("not committed");
        assertThat(millis).isLessThanOrEqualTo(LIMIT_MILLIS);
    }

    private static void transfer(RunningCommand client) {
        int commits = matches("^committed", client.text()).size();
        client.type("table debits", "add alice -1", "table credits", "add bob 1", "commit");
        client.await("(?s)(^committed.*?){" + (commits + 1) + "}");
    }

    private void assertTransferred(int amount) {
        assertThat(matches("^(?:alice|bob)\\s+(\\S+)", other.text()))
                .endsWith("-" + amount, Integer.toString(amount));
    }
}
