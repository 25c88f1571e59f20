package io.capstan.acceptance.live;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.acceptance.process.ClusterNode;
import io.capstan.acceptance.process.Release;
import io.capstan.acceptance.process.RunningCommand;
import org.junit.jupiter.api.BeforeAll;

/// A feed delivers every acknowledged put once and in order. `FeedClient`, which a benchmark uses
/// too, writes and checks that.
final class FeedsIT extends LiveFixture {
    private static final int SECONDS = scaled(3, 8);

    private record Round(int putsPerSecond, int p99Millis) {}

    private ClientProgram program;
    private RunningCommand client;
    private int rounds;

    @BeforeAll
    void startTheClient() {
        found(3);
        createTable("events", "--deadline 60 --shards 1");
        program = ClientProgram.compile(cluster, "FeedClient", Release.CURRENT.classPath());
        client = program.start();
    }

    private Round awaitEndOfRound() {
        String[] numbers = client.await("(?:begun\n(\\d+ \\d+)\n){" + ++rounds + "}").split(" ", 2);
        return new Round(Integer.parseInt(numbers[0]), Integer.parseInt(numbers[1]));
    }

    private Round round(String line) {
        client.type(line);
        return awaitEndOfRound();
    }

    @Step(1)
    void aReaderResumesThroughASplitAndTheDeathOfTheLeader() {
        client.type("events 0 100 resumes").await("^begun");
        capstan.succeedsAsProcess("shard split --deadline 60", shardsOf("events").getFirst());
        ClusterNode leader = leaderOf("events");
        kill(leader);
        letPass(SECONDS * 1000L);
        round("");
        start(leader);
        awaitLeaders();
    }

    @Step(2)
    void readersThatNeverReadDoNotAffectTheOthers() throws Exception {
        Round alone = round("events " + SECONDS + " 50 follows");
        RunningCommand stopped = program.start().type("events");
        stopped.await("^begun");
        // A stopped process does not even read its socket.
        assertThat(
                        new ProcessBuilder("kill", "-STOP", Long.toString(stopped.process().pid()))
                                .start()
                                .waitFor())
                .isZero();
        Round beside = round("events " + SECONDS + " 50 beside-stalled");
        stopped.kill();
        assertThat(beside.putsPerSecond() * 2).isGreaterThan(alone.putsPerSecond());
        assertThat(beside.p99Millis()).isLessThan(1000);
    }

    @Step(3)
    void aTableOfManyShardsDeliversEverything() {
        createTable("many", "--deadline 60 --shards " + scaled(50, 1000));
        awaitLeaders();
        round("many " + scaled(3, 10) + " 200 follows");
    }
}
