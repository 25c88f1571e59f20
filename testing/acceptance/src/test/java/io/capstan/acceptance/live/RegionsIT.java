package io.capstan.acceptance.live;

import static io.capstan.acceptance.live.ConsoleApi.delay;
import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.acceptance.process.ClusterNode;
import io.capstan.acceptance.process.RunningCommand;
import java.util.List;
import java.util.Map;
import org.assertj.core.api.AbstractStringAssert;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;

/// Four nodes in three regions, with 20 ms between the regions in each direction.
final class RegionsIT extends LiveFixture {
    private static final Map<String, String> REGIONS =
            Map.of("n1", "eu", "n2", "us", "n3", "asia", "n4", "eu");

    private ImportedTable orders;
    private RunningCommand writer;

    @BeforeAll
    void startAnImport() {
        REGIONS.forEach((name, region) ->
                named(name)
                        .keepOptions(
                                "--join",
                                cluster.addresses(3),
                                "--faults-allowed",
                                "--locality",
                                "region=" + region + ",zone=" + name));
        start(n1, n2, n3);
        start(n4);
        awaitLeaders();
        delayLinks();
        n2.succeeds("table create orders --shards 4")
                .contains("survives the loss of any one region with every acknowledged write");
        orders = new ImportedTable(cluster, "orders");
        writer = orders.importOf(Rows.text(100_000), n2.asContact(), "--rate 100").spawn();
        orders.awaitMore(100);
    }

    /// The fault lab ends its delays after a minute.
    @BeforeEach
    void delayLinks() {
        new ConsoleApi(n2)
                .addFaults(
                        List.of(
                                delay(n1, n2, 20),
                                delay(n1, n3, 20),
                                delay(n2, n3, 20),
                                delay(n4, n2, 20),
                                delay(n4, n3, 20)));
    }

    private static String withReceipts(ClusterNode node, String command) {
        return node.succeeds(command + " --receipt --json").actual();
    }

    /// The nodes that the receipts name, whether they answered or not.
    private static List<String> asked(String receipts) {
        return matches(
                "\"(n[0-9a-f]+)\"",
                String.join(",", matches("\"(?:answered|silent)\":\\[[^]]*", receipts)));
    }

    private static AbstractStringAssert<?> staysInRegion(ClusterNode node, String command) {
        String receipts = withReceipts(node, command);
        assertThat(asked(receipts))
                .as(receipts)
                .map(name -> REGIONS.getOrDefault(name, name))
                .containsOnly(REGIONS.get(node.name()));
        return assertThat(receipts);
    }

    @Step(1)
    void placementsThatCannotBeMetAreRefused() {
        n2.fails("table create private --placement region=eu")
                .contains("3 replicas need as many nodes in region=eu, which has 2");
        n2.fails("table alter orders --placement region=eu,region=mars")
                .contains("no node that takes replicas is in region=mars");
    }

    @Step(2)
    void sqlKnowsAPlacementThatTheCommandSets() {
        n2.sql(
                "create table placed (id int primary key) with (replicas = 1); insert into placed values (1)");
        n2.succeeds("table alter capstan/public/placed --placement region=eu");
        assertThat(n2.sql("select reloptions from pg_class where relname = 'placed'"))
                .anyMatch(options -> options.contains("region=eu"));
        n2.sql("drop table placed");
    }

    @Step(3)
    void weakReadsOfActiveShardsStayInTheirRegion() {
        for (ClusterNode node : List.of(n4, n2, n3))
            for (String level : List.of("eventual", "bounded(5s)"))
                staysInRegion(node, "kv scan --table orders --prefix 00000 --level " + level)
                        .contains("\"held\":\"" + level + "\"");
    }

    @Step(4)
    void aLocalMajorityStaysInItsRegion() {
        n2.succeeds(
                        "table create visits --replicas 4 --shards 2 --read-quorum local_majority --write-quorum local_majority "
                                + QUORUM)
                .contains("can lose    the latest acknowledged writes");
        assertThat(withReceipts(n1, "kv put ann 1 --table visits")).contains("\"answered\"");
        staysInRegion(n4, "kv get ann --table visits").contains("\"value\":\"1\"");
    }

    @Step(5)
    void aReadOfAllReplicasCrossesTheRegions() {
        String receipt = withReceipts(n2, "kv get ann --table visits --replies all");
        assertThat(receipt).contains("\"value\":\"1\"");
        assertThat(asked(receipt)).hasSameElementsAs(REGIONS.keySet());
        assertThat(firstMatch("\"tookMicros\":(\\d+)", receipt))
                .asInt()
                .isGreaterThanOrEqualTo(40_000);
    }

    @Step(6)
    void theLossOfARegionLosesNoAcknowledgedRow() {
        kill(n1, n4);
        orders.awaitMore(200);
        writer.kill();
        orders.assertNothingIsLost();
        assertThat(withReceipts(n3, "kv put bob 2 --table visits --replies local_majority"))
                .contains("\"answered\":[\"n3\"]");
        staysInRegion(n3, "kv get bob --table visits").contains("\"value\":\"2\"");
    }
}
