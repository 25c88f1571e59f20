package io.capstan.node.dispatch;

import static io.capstan.core.wire.LeaderHint.NONE_KNOWN;
import static io.capstan.core.wire.LeaderHint.NOT_WANTED;
import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.Bytes;
import io.capstan.core.catalog.CatalogKeys;
import io.capstan.core.catalog.NodeEntry;
import io.capstan.core.catalog.TableEntry;
import io.capstan.core.compat.TableEntryCodec;
import io.capstan.core.format.Feature;
import io.capstan.core.id.ClusterId;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.ShardId;
import io.capstan.core.id.TableId;
import io.capstan.core.locality.Localities;
import io.capstan.core.policy.PolicyCheck;
import io.capstan.core.policy.PolicyOptions;
import io.capstan.core.shard.KeyRange;
import io.capstan.core.shard.Partitioning;
import io.capstan.core.shard.ShardChange;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.core.wire.LeaderHint;
import io.capstan.node.catalog.BootstrapRows;
import io.capstan.node.catalog.Catalog;
import io.capstan.node.identity.InitialCluster;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class LeaderHintsTest {
    private static final NodeId SELF = new NodeId(1);
    private static final NodeId N2 = new NodeId(2);
    private static final TableId TABLE = new TableId(7);

    private final Catalog catalog = new Catalog();
    private final LeaderHints hints = new LeaderHints(SELF, catalog);
    private final ShardDescriptor shard;

    LeaderHintsTest() {
        var nodes = List.of(new NodeEntry(SELF, "n1", "a:1"), new NodeEntry(N2, "n2", "b:1"));
        catalog.replaceAll(BootstrapRows.of(new InitialCluster(new ClusterId(1), nodes)), 1);
        put(CatalogKeys.CLUSTER_VERSION, Bytes.ofLong(Feature.LEADER_HINTS.since()));
        shard = atEpoch(1);
    }

    private void put(Bytes key, Bytes value) {
        catalog.update(key, Optional.of(value), 2);
    }

    private ShardDescriptor atEpoch(long epoch) {
        ShardDescriptor system = catalog.shard(ShardId.SYSTEM).orElseThrow();
        return new ShardDescriptor(
                new ShardId(4),
                TABLE,
                Partitioning.RANGE,
                KeyRange.ALL,
                epoch,
                system.members(),
                system.configuration());
    }

    @Test
    void onlyAClientThatAsksIsToldWhereItsRequestWent() {
        assertThat(hints.after(NONE_KNOWN, shard, N2).map(LeaderHint::address)).contains("b:1");
        assertThat(hints.after(NOT_WANTED, shard, N2)).isEmpty();
        assertThat(hints.after(NONE_KNOWN, shard, SELF)).isEmpty();
    }

    @Test
    void aClientIsToldAgainOnlyOfAnotherLeaderOrOtherBounds() {
        long tag = hints.after(NONE_KNOWN, shard, N2).orElseThrow().tag();

        assertThat(hints.after(tag, atEpoch(2), N2)).isEmpty();
        assertThat(hints.after(tag, atEpoch(ShardChange.EPOCHS_PER_BOUNDS), N2)).isPresent();
        assertThat(hints.after(tag, shard, SELF).map(LeaderHint::leader)).contains(SELF);
    }

    @Test
    void aLeaderInAnotherRegionIsNotNamed() {
        put(Localities.key(SELF), Bytes.utf8("region=eu,zone=a"));
        put(Localities.key(N2), Bytes.utf8("region=eu,zone=b"));
        assertThat(hints.after(NONE_KNOWN, shard, N2)).isPresent();

        put(Localities.key(N2), Bytes.utf8("region=us,zone=b"));
        assertThat(hints.after(NONE_KNOWN, shard, N2)).isEmpty();
    }

    @Test
    void aQuorumTableHasNoHints() {
        var quorum = PolicyOptions.parse(Map.of("replication", "quorum", "conflict", "lww"));
        var table = new TableEntry(TABLE, "t", ((PolicyCheck.Accepted) quorum).policy());
        put(CatalogKeys.table("t"), TableEntryCodec.INSTANCE.encode(table));

        assertThat(hints.after(NONE_KNOWN, shard, N2)).isEmpty();
    }

    @Test
    void aClusterThatMayHaveOlderNodesGivesNoHints() {
        put(CatalogKeys.CLUSTER_VERSION, Bytes.ofLong(Feature.LEADER_HINTS.since() - 1));

        assertThat(hints.after(NONE_KNOWN, shard, N2)).isEmpty();
    }
}
