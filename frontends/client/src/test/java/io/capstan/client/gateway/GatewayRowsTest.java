package io.capstan.client.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.Bytes;
import io.capstan.core.access.Grant;
import io.capstan.core.access.Privilege;
import io.capstan.core.catalog.GatewayAddresses;
import io.capstan.core.catalog.RateLimit;
import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.gateway.GatewayTraits;
import io.capstan.core.gateway.Gateways;
import io.capstan.core.id.NodeId;
import io.capstan.core.policy.GatewayTables;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class GatewayRowsTest {
    @Test
    void theAddressesOfANodeKeepTheirBytes() {
        SortedMap<String, String> addresses =
                new TreeMap<>(Map.of("etcd", "[::1]:2379", "cql", "db1:9042"));
        assertThat(GatewayAddresses.key(new NodeId(5)).hex())
                .isEqualTo("67617465776179732f0000000000000005");
        assertThat(GatewayAddresses.encode(addresses).utf8())
                .isEqualTo("1;cql=db1:9042;etcd=[::1]:2379");
        assertThat(GatewayAddresses.decode(GatewayAddresses.encode(addresses)))
                .isEqualTo(addresses);
        assertThat(GatewayAddresses.decode(Bytes.utf8("2;cql=db1:9042"))).isEmpty();
    }

    @Test
    void anOlderTableWithSuchANameIsNoGateways() {
        Grant write = Grant.on(Privilege.WRITE, "etcd-backup");
        assertThat(GatewayTables.outsideGateway(write, TablePolicy.DEFAULT)).isEqualTo(write);
    }

    @Test
    void redisTakesOnlyTheNamesOfItsDatabases() {
        assertThat(GatewayTables.gatewayOf("redis.0", true)).contains("redis");
        assertThat(GatewayTables.gatewayOf("redis.15", true)).contains("redis");
        assertThat(GatewayTables.gatewayOf("redis.0", false)).isEmpty();
        for (String other : List.of("redis.16", "redis.01", "redis.foo", "redis-x", "redis."))
            assertThat(GatewayTables.gatewayOf(other, true)).as(other).isEmpty();
    }

    @Test
    void aDatabaseOfRedisIsOneShardThatRunsPrograms() {
        assertThat(whyUnusable("durability=memory max_bytes=1MiB")).isEmpty();
        assertThat(whyUnusable("shards=2").orElseThrow()).endsWith("use shards=1");
        assertThat(whyUnusable("replication=quorum conflict=lww").orElseThrow())
                .contains("runs none");
    }

    private static Optional<String> whyUnusable(String given) {
        var options = GatewayTables.withDefaults("redis.1", Map.of("partitioning", "prefix"));
        for (String option : given.split(" ", -1))
            options.put(option.split("=", 2)[0], option.split("=", 2)[1]);
        return GatewayTables.whyUnusable(
                "redis.1", io.capstan.core.policy.PolicyOptions.parse(options).orElseThrow());
    }

    @Test
    void theKeysOfRedisCanBeGranted() {
        for (String tables : List.of("redis.0", "redis.*"))
            assertThat(new Grant(Privilege.WRITE, tables, Bytes.utf8("a:")).problem()).isEmpty();
    }

    private static Grant outsideGateway(Grant needed) {
        return GatewayTables.outsideGateway(
                needed,
                io.capstan.core.policy.PolicyOptions.parse(Map.of("partitioning", "prefix"))
                        .orElseThrow());
    }

    @Test
    void aRequestThatPassesTheGatewayByNeedsMore() {
        assertThat(outsideGateway(new Grant(Privilege.READ, "etcd.keys", Bytes.utf8("e"))))
                .isEqualTo(Grant.on(Privilege.READ, "etcd.keys"));
        assertThat(outsideGateway(Grant.on(Privilege.READ, "etcd-tokens")))
                .isEqualTo(Grant.on(Privilege.READ, "*"));
        assertThat(outsideGateway(Grant.on(Privilege.WRITE, "dynamodb.Orders")))
                .isEqualTo(Grant.EVERYTHING);
        assertThat(outsideGateway(Grant.on(Privilege.WRITE, "cql")))
                .isEqualTo(Grant.on(Privilege.WRITE, "cql"));
    }

    @Test
    void aLimitOnAKeyspaceCoversItsTables() {
        assertThat(new RateLimit("cql.shop", "", 1).covers("cql.shop.items.01020304")).isTrue();
        assertThat(new RateLimit("cql.shop", "", 1).covers("cql.shops.items.01020304")).isFalse();
    }

    @Test
    void theLongestNamesOfGatewaysCanBeGranted() {
        assertThat(Grant.on(Privilege.READ, "dynamodb." + "t".repeat(255)).problem()).isEmpty();
        assertThat(
                        Grant.on(Privilege.READ, "cql." + "k".repeat(48) + "." + "t".repeat(222))
                                .problem())
                .isEmpty();
        assertThat(Grant.on(Privilege.READ, "t".repeat(64)).problem()).isPresent();
    }

    @Test
    void theDescriptionsKeepWhatStoredDataReliesOn() {
        assertThat(GatewayTables.whyOneShard("cql-schema", true)).isPresent();
        assertThat(
                        Stream.of(
                                        "etcd.keys",
                                        "etcd-tokens",
                                        "dynamodb.t",
                                        "dynamodb-tables",
                                        "cql.k.t",
                                        "redis.0")
                                .filter(table ->
                                        Gateways.claiming(table).orElseThrow().keepsEpochs(table)))
                .containsExactly("etcd.keys", "dynamodb.t", "redis.0");
        assertThat(
                        Stream.of(16, 32, 63, 64, 79)
                                .map(kind ->
                                        Gateways.ofProgram(kind).orElseThrow().feature().since()))
                .containsExactly(13, 13, 13, 14, 14);
    }

    @Test
    void noTwoGatewaysShareAProgram() {
        assertThat(Gateways.ALL)
                .extracting(GatewayTraits::firstProgram)
                .doesNotHaveDuplicates()
                .allMatch(first -> first > 0 && first % 16 == 0);
    }
}
