package io.capstan.acceptance.live;

import static io.capstan.acceptance.Retries.within;
import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.acceptance.process.Folders;
import io.capstan.client.net.Address;
import io.capstan.server.local.LocalPorts;
import io.capstan.verify.live.NodeProcess;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;

/// Nodes return in ways that their peers do not expect. Every acknowledged row stays.
final class NodesReturnIT extends LiveFixture {
    private List<ImportedTable> tables;

    @BeforeAll
    void copyADataFolder() {
        found(3);
        tables =
                List.of(
                        createTable("words", "--shards 3"),
                        createTable("carts", "--shards 3 " + QUORUM));
        tables.forEach(table -> table.load(Rows.text(1000)));
        kill(n3);
        Folders.copy(n3.data(), file("backup"));
        Folders.copy(n3.data(), file("copy"));
        start(n3);
    }

    private void assertHealthy() {
        within(60, () -> capstan.succeeds("status").containsIgnoringCase("any node may fail"));
        capstan.succeeds("shard verify --wait 60");
        tables.forEach(ImportedTable::assertNothingIsLost);
    }

    @Step(1)
    void aSecondProcessOfOneNodeIsRefused() {
        NodeProcess twin =
                cluster.spawn(
                        "start",
                        "--name",
                        "n3",
                        "--data",
                        "copy",
                        "--listen",
                        cluster.node(6).address(),
                        "--join",
                        cluster.addresses(3));
        assertThat(twin.readyLine()).isEmpty();
        assertThat(twin.exitCode()).isOne();
        assertThat(twin.log()).contains("another process already runs as node n3");
    }

    @Step(2)
    void anOldCopyBecomesAFullMemberAgain() {
        tables.forEach(table -> table.load(Rows.text(1000, 2000)));
        n3.erase();
        Folders.copy(file("backup"), n3.data());
        start(n3);
        assertHealthy();
        assertThat(n3.log()).contains("old copy");
    }

    @Step(3)
    void aRemovedNodeEndsAndDoesNotStartAgain() {
        start(n4);
        start(n5);
        assertHealthy();
        kill(n5);
        n1.succeeds("node remove n4");
        n1.succeeds("node remove n5");
        refusesToStart(n5).contains("n5 was removed");
        within(20, () -> assertThat(n4.isAlive()).isFalse());
        n4.erase();
        n5.erase();
    }

    @Step(4)
    void nodesWithNewAddressesFindEachOtherThroughOneHostName() {
        kill(n1, n2, n3);
        int port = LocalPorts.free(1).getFirst();
        cluster.addJvmOption(
                "-Djdk.net.hosts.file="
                        + write(
                                "hosts",
                                "127.0.0.11 nodes.test\n127.0.0.12 nodes.test\n127.0.0.13 nodes.test\n"));
        for (int n = 1; n <= 3; n++)
            cluster.node(n)
                    .keepOptions("--join", "nodes.test:" + port)
                    .useAddress(new Address("127.0.0.1" + n, port));
        start(n1, n2, n3);
        assertHealthy();
    }
}
