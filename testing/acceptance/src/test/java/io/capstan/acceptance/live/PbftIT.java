package io.capstan.acceptance.live;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.acceptance.process.ClusterNode;
import io.capstan.acceptance.process.Folders;
import java.nio.file.Files;
import java.nio.file.attribute.PosixFilePermissions;

/// A PBFT table on four nodes, first without certificates and then with them. A client with several
/// addresses checks the replicas' answers and keys itself.
final class PbftIT extends LiveFixture {
    private void assertSurvivesItsPrimary(String value) {
        kill(leaderOf("ledger"));
        capstan.succeeds("kv put --deadline 60 --table ledger bob", value);
        assertThat(capstan.output("kv get bob --table ledger")).isEqualTo(value);
        capstan.prints("status")
                .contains("ledger")
                .doesNotContain("caught lying", "may be the liar");
    }

    @Step(1)
    void rowsAndScansWork() {
        found(3);
        start(n4);
        n1.succeedsAsProcess("table create ledger --replication pbft --replicas 4 --shards 2");
        capstan.succeeds("kv put ann 10 --table ledger");
        n2.succeeds("kv put bob 20 --table ledger");
        capstan.succeeds("kv get ann --table ledger").contains("10");
        n4.succeedsAsProcess("kv get bob --table ledger --consistency eventual").contains("20");
        capstan.succeeds("kv scan --table ledger").contains("bob");
    }

    @Step(2)
    void sqlWorks() {
        assertThat(
                        n1.sql()
                                .run(
                                        "create table notes (id int primary key, body text) with (replication = 'pbft', shards = 1)",
                                        "insert into notes values (1, 'apples')",
                                        "update notes set body = 'pears' where id = 1",
                                        "select body from notes where id = 1"))
                .isEqualTo("pears");
    }

    @Step(3)
    void onlyItsOwnerCanReadANodesSecret() {
        for (ClusterNode node : cluster.members())
            assertThat(Folders.walk(node.data().resolve("log")))
                    .filteredOn(file -> file.getFileName().toString().startsWith("node-key."))
                    .map(file -> PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
                    .containsOnly("rw-------");
    }

    @Step(4)
    void theTableSurvivesItsPrimary() {
        assertSurvivesItsPrimary("30");
    }

    @Step(5)
    void withCertificatesGrantsHold() {
        cluster.members().forEach(ClusterNode::kill);
        cluster.useCertificates();
        start(n1, n2, n3, n4);
        awaitLeaders();
        assertThat(n2.sql().run("select body from notes where id = 1")).isEqualTo("pears");
        createUserWithPassword("ann");
        n1.succeeds("grant read --table ledger --to ann");
        capstan.as("ann").succeedsAsProcess("kv get bob --table ledger").contains("30");
        capstan.as("ann")
                .fails("kv put bob 0 --table ledger")
                .contains("lacks the privilege write");
        capstan.succeeds("kv scan --table ledger").contains("bob");
    }

    @Step(6)
    void noHonestNodeIsAccused() {
        assertSurvivesItsPrimary("40");
        for (ClusterNode node : cluster.members())
            assertThat(node.wholeLog()).doesNotContain("capstan.lie.seen");
    }
}
