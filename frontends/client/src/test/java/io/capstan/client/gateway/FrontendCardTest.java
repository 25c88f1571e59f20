package io.capstan.client.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.consistency.ParseResult;
import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.locality.Placement;
import io.capstan.core.policy.AccessMode;
import io.capstan.core.policy.Availability;
import io.capstan.core.policy.FrontendCard;
import io.capstan.core.policy.GuaranteeCard;
import io.capstan.core.policy.Guarantees;
import io.capstan.core.policy.PolicyCheck;
import io.capstan.core.policy.PolicyOptions;
import io.capstan.core.policy.ShortCard;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/// The cards of tables that SQL and the gateways keep. `docs/use/guarantees.md` has whole ones.
class FrontendCardTest {
    @Test
    void aSqlTableNamesTheIsolationOfSql() {
        assertThat(card("sql.shop", "replicas=3"))
                .contains("READ COMMITTED by default")
                .doesNotContain("strictly");
    }

    @Test
    void anOlderTableWithTheNameOfAGatewayKeepsItsCard() {
        assertThat(card("cql.old", "replicas=3")).contains("strictly serializable");
    }

    @Test
    void shortCardsFitAndNameWhatTheirTablesCanLose() {
        String local =
                "replication=quorum conflict=lww read_quorum=local_majority write_quorum=local_majority";
        String cache = "durability=memory max_bytes=1MiB";
        assertThat(shortCard("t", local))
                .contains("a minority of each region's replicas", "their region's disks");
        assertThat(shortCard("sql.shop.table_7", cache)).contains("evicted", "all rows of a shard");
        assertThat(shortCard("t", cache + " eviction=none")).doesNotContain("evicted");
        assertThat(shortCard("t", "replication=quorum conflict=crdt")).contains("to a register");
        assertThat(
                        shortCard(
                                "cql.shop.items",
                                "replication=quorum conflict=cells partitioning=prefix"))
                .contains("may be stale (at ONE)", "that only one node has");
        for (String name : List.of("dynamodb.orders", "etcd.main", "redis.0"))
            assertThat(shortCard(name, "partitioning=prefix")).contains("no acknowledged write");
    }

    private static String shortCard(String name, String options) {
        String card = ShortCard.of(name, table(options), Placement.NONE).format(name, "command");
        assertThat(card.lines())
                .hasSizeLessThanOrEqualTo(ShortCard.MAX_LINES)
                .allMatch(line -> line.length() <= ShortCard.WIDTH);
        return card;
    }

    @Test
    void aSqlWriteNeedsTheReplicasOfARead() {
        FrontendCard card =
                sqlCard(table("replication=quorum conflict=lww read_quorum=3 write_quorum=1"));
        assertThat(card.promisesOf(Availability.Kind.WRITE))
                .singleElement()
                .matches(write -> write.needs().replicas() == 3);
    }

    @Test
    void aSqlWriteWithoutTransactionsMustProveTheTablesLevel() {
        assertThat(
                        card(
                                "sql.shop.table_7",
                                "replication=quorum conflict=lww read_quorum=1 write_quorum=1 consistency=causal"))
                .contains(
                        "3 of 3 replicas serves reads, writes",
                        "0 of 3 replicas down",
                        "a feed needs a table with isolation");
    }

    @Test
    void aMajorityServesCausalReadsOfRegisters() {
        assertThat(
                        card(
                                "sql.shop.table_7",
                                "replication=quorum conflict=lww conditional=on consistency=causal"))
                .contains("2 of 3 replicas serves reads, writes", "1 of 3 replicas down");
    }

    @Test
    void aFloorRemovesTheWeakMode() {
        Guarantees table = table("consistency_floor=linearizable");
        assertThat(sqlCard(table).modes()).allMatch(AccessMode::isLinearizable);
        assertThat(new EtcdDescription().card(table).modes()).allMatch(AccessMode::isLinearizable);
    }

    @Test
    void oneReplicaServesBoundedReadsOnlyUntilTheBound() {
        assertThat(card("sql.shop", "consistency=bounded(1h)"))
                .containsPattern("1 of 3 replicas[^;]*, reads for up to 1h");
    }

    @Test
    void theTextFollowsThePromises() {
        assertThat(
                        new EtcdDescription()
                                .card(table("replicas=3"))
                                .claimingAvailability()
                                .format("keys"))
                .contains(
                        "a side with any node serves reads, writes, transactions and serializable reads");
    }

    @Test
    void onlyAPlacedTableWritesWithoutTheCatalog() {
        Placement eu = Placement.parse("placement=region=eu");
        assertThat(GuaranteeCard.format("sql.shop.table_7", table("replicas=3"), eu))
                .contains("2 of 3 replicas serves reads, writes, transactions and generated keys");
        assertThat(card("sql.shop.table_7", "replicas=3"))
                .contains("and a majority of the database's catalog serves reads, writes");
    }

    private static FrontendCard sqlCard(Guarantees table) {
        return FrontendCard.ofSql("sql.shop", table, Placement.NONE);
    }

    private static String card(String name, String options) {
        return GuaranteeCard.format(name, table(options));
    }

    private static Guarantees table(String text) {
        TreeMap<String, String> options = new TreeMap<>();
        for (String option : text.split(" ", -1))
            options.put(option.split("=", 2)[0], option.split("=", 2)[1]);
        TablePolicy policy = ((PolicyCheck.Accepted) PolicyOptions.parse(options)).policy();
        return ((ParseResult.Value<Guarantees>) Guarantees.of(policy)).value();
    }
}
