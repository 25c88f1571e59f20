package io.capstan.acceptance.live;

import static io.capstan.acceptance.Retries.within;
import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.acceptance.RepositoryRoot;
import io.capstan.acceptance.process.ClusterNode;
import io.capstan.acceptance.process.Folders;
import io.capstan.acceptance.process.Release;
import io.capstan.acceptance.process.RunningCommand;
import org.junit.jupiter.api.BeforeAll;

/// Twenty sessions write and read values of 30 MB on three nodes with heaps of 2 GiB. The sessions,
/// which check each value, need a larger heap than tests have, so they run in a process.
final class SqlLargeValuesIT extends LiveFixture {
    private static final int SESSIONS = scaled(2, 20);

    @BeforeAll
    void createTheTable() {
        cluster.addJvmOption("-Xmx2g");
        found(3);
        n1.sql("create table parcels (id int primary key, edition int, bytes bytea, words text)");
        n1.succeeds("table alter sql.capstan --version-age 5s");
    }

    private RunningCommand startSessions() {
        String url =
                "jdbc:postgresql://%s,%s,%s/capstan"
                        .formatted(n1.addressOf("sql"), n2.addressOf("sql"), n3.addressOf("sql"));
        return RunningCommand.inProcess(
                cluster,
                "the sessions",
                new ProcessBuilder(
                        Release.JAVA,
                        "-Xmx4g",
                        "-cp",
                        Release.CURRENT.classPath(),
                        RepositoryRoot.path()
                                .resolve("scripts/live/clients/LargeValuesClient.java")
                                .toString(),
                        url,
                        Integer.toString(SESSIONS),
                        Integer.toString(scaled(2, 3))));
    }

    @Step(1)
    void eachValueIsWholeOrAbsentWhileTheLeaderIsKilled() {
        ClusterNode leader = leaderOf("sql.capstan");
        RunningCommand sessions = startSessions();
        within(
                300,
                () ->
                        assertThat(n1.sql().number("select count(*) from parcels"))
                                .isGreaterThan(SESSIONS / 4));
        kill(leader);
        sessions.succeeds();
        start(leader);
        assertThat(n1.sql().run("check table parcels")).isEmpty();
    }

    @Step(2)
    void theSpaceReturnsAfterTheirDeletion() {
        n1.sql().run("delete from parcels");
        within(
                300,
                () ->
                        assertThat(cluster.members())
                                .map(node -> Folders.mebibytes(node.data().resolve("store")))
                                .allMatch(mebibytes -> mebibytes < 30));
        assertThat(cluster.members()).allMatch(ClusterNode::isAlive);
        assertNoDefectIsLogged();
    }
}
