package io.capstan.acceptance.live;

import static io.capstan.acceptance.Retries.within;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.BeforeAll;

/// Clients of SQL, CQL, DynamoDB and etcd write at a majority while an operator changes the
/// cluster.
final class AllProtocolsOperatedIT extends LiveFixture {
    private BoxWriters writers;
    private Set<BoxWriters.Box> beforeBackup = Set.of();

    @BeforeAll
    void startWritersOnOneNode() {
        found(1, Gateways.optionsIn(cluster));
        writers = new BoxWriters(this);
        writers.awaitWritesOfAll();
    }

    private void assertTheFounderIsNotNeeded() {
        assertThat(n1.statusOf("/safe-to-stop")).isEqualTo(200);
    }

    @Step(1)
    void withMoreNodesAllTablesGetTheirDeclaredReplicas() {
        start(n2, n3, n4);
        within(
                400,
                () -> {
                    assertTheFounderIsNotNeeded();
                    n1.prints("status").doesNotContain("declare", "is being altered");
                });
    }

    @Step(2)
    void twoTablesChangeToPaxos() {
        for (String table : List.of("dynamodb.boxes", "etcd.keys"))
            n2.succeeds("table alter --replication paxos --deadline 60", table);
        writers.awaitWritesOfAll();
    }

    @Step(3)
    void writesAndABackupWorkWithoutTheFounder() {
        within(120, this::assertTheFounderIsNotNeeded);
        kill(n1);
        writers.awaitWritesOfAll();
        beforeBackup = writers.acknowledged();
        n2.succeeds("backup create", file("backups"));
    }

    @Step(4)
    void afterItsReturnItHasEveryAcknowledgedRow() {
        start(n1);
        awaitLeaders();
        writers.awaitWritesOfAll();
        writers.stop();
        within(60, () -> writers.assertStored(writers.acknowledged(), n1));
        assertNoDefectIsLogged();
    }

    @Step(5)
    void aNewClusterGetsEveryRowFromBeforeTheBackup() {
        eraseCluster();
        found(3, Gateways.optionsIn(cluster));
        n1.succeeds("backup restore --deadline 60", file("backups"));
        // CQL refuses queries until it has built its index anew, and DynamoDB's index may lag.
        within(120, () -> writers.assertStored(beforeBackup, n2));
    }
}
