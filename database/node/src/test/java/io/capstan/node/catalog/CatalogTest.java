package io.capstan.node.catalog;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.Bytes;
import io.capstan.core.catalog.CatalogKeys;
import io.capstan.core.catalog.NodeEntry;
import io.capstan.core.catalog.NodeEntryCodec;
import io.capstan.core.catalog.TableEntry;
import io.capstan.core.compat.TableEntryCodec;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.id.ClusterId;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.ShardId;
import io.capstan.core.id.TableId;
import io.capstan.core.request.Mutation;
import io.capstan.core.shard.Partitioning;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.core.wire.ShardDescriptorCodec;
import io.capstan.node.control.TableCreation;
import io.capstan.node.harness.MemoryDisk;
import io.capstan.node.identity.InitialCluster;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class CatalogTest {
    private static final InitialCluster FOUNDING =
            new InitialCluster(
                    new ClusterId(1),
                    List.of(
                            new NodeEntry(new NodeId(1), "n1", "a"),
                            new NodeEntry(new NodeId(2), "n2", "b"),
                            new NodeEntry(new NodeId(3), "n3", "c")));

    private static final Optional<Bytes> GRANTED = Optional.of(Bytes.utf8("granted"));
    private static final Optional<Bytes> REVOKED = Optional.of(Bytes.utf8("revoked"));

    private final Catalog catalog = new Catalog();

    CatalogTest() {
        catalog.replaceAll(BootstrapRows.of(FOUNDING), 5);
    }

    private TableCreation create(String name) {
        TableCreation creation =
                TableCreation.of(
                        catalog,
                        name,
                        TablePolicy.DEFAULT,
                        catalog.nodes().stream().map(NodeEntry::id).toList());
        for (Mutation mutation : creation.mutations())
            catalog.update(mutation.key(), Optional.of(((Mutation.Put) mutation).value()), 6);
        return creation;
    }

    @Test
    void theShardsOfANewTableCoverTheHashSpaceWithoutGaps() {
        TableId table = create("carts").table().id();
        Bytes at = Bytes.EMPTY;
        for (ShardDescriptor shard : catalog.shardsOf(table).values()) {
            assertThat(shard.range().from()).isEqualTo(at);
            at = shard.range().until();
        }

        assertThat(at).isEqualTo(Bytes.EMPTY);
        assertThat(catalog.shardsOf(table)).hasSize(TablePolicy.DEFAULT.shards());
    }

    @Test
    void everyKeyIsFoundInTheShardOfItsTableWhoseRangeHoldsIt() {
        create("carts");
        TableId users = create("users").table().id();
        for (int i = 0; i < 1_000; i++) {
            Bytes routingKey = Partitioning.HASH.routingKey(Bytes.utf8("key-" + i));
            ShardDescriptor found = catalog.shardAt(users, routingKey).orElseThrow();
            assertThat(found.table()).isEqualTo(users);
            assertThat(found.range().contains(routingKey)).isTrue();
        }
        assertThat(catalog.shardAt(new TableId(99), Bytes.EMPTY)).isEmpty();
    }

    @Test
    void aKeyOfAMissingShardHasNoShard() {
        TableId table = create("carts").table().id();
        List<ShardDescriptor> shards = List.copyOf(catalog.shardsOf(table).values());
        ShardDescriptor gone = shards.get(5);
        catalog.update(CatalogKeys.shard(gone.shard()), Optional.empty(), 7);

        assertThat(catalog.shardAt(table, gone.range().from())).isEmpty();
        assertThat(catalog.shardAt(table, gone.range().until())).contains(shards.get(6));
    }

    @Test
    void tablesHaveDifferentIds() {
        TableCreation one = create("one");
        TableCreation two = create("two");

        assertThat(one.table().id()).isNotEqualTo(two.table().id());
        assertThat(catalog.shards()).hasSize(1 + 2 * TablePolicy.DEFAULT.shards());
    }

    @Test
    void aShardsRowNeverGoesBackToAnOlderEpoch() {
        ShardDescriptor first = catalog.shard(ShardId.SYSTEM).orElseThrow();
        ShardDescriptor second = first.withMembers(first.members(), first.configuration());
        catalog.update(
                CatalogKeys.shard(ShardId.SYSTEM),
                Optional.of(ShardDescriptorCodec.INSTANCE.encode(second)),
                7);
        catalog.update(
                CatalogKeys.shard(ShardId.SYSTEM),
                Optional.of(ShardDescriptorCodec.INSTANCE.encode(first)),
                8);

        assertThat(catalog.shard(ShardId.SYSTEM).orElseThrow().epoch()).isEqualTo(2);
        assertThat(catalog.version()).isEqualTo(8);
    }

    /// For example from a lagging replica of the system group, or from a late answer.
    @Test
    void anOlderRowIsIgnored() {
        Bytes key = CatalogKeys.table("carts");
        Bytes row = create("carts").value();
        catalog.update(key, Optional.empty(), 9);

        catalog.update(key, Optional.of(row), 6);
        catalog.updateFromAnswer(key, Optional.of(row), 6);

        assertThat(catalog.table("carts")).isEmpty();
    }

    @Test
    void aLaggingReplicaDoesNotUndoAnAnsweredChange() {
        catalog.updateFromAnswer(CatalogKeys.ROLES, GRANTED, 6);
        catalog.updateFromAnswer(CatalogKeys.ROLES, REVOKED, 7);

        catalog.update(CatalogKeys.ROLES, GRANTED, 6);

        assertThat(catalog.row(CatalogKeys.ROLES)).isEqualTo(REVOKED);
        assertThat(catalog.version()).isEqualTo(6);
    }

    @Test
    void aLateAnswerDoesNotUndoANewerOne() {
        catalog.updateFromAnswer(CatalogKeys.ROLES, REVOKED, 7);
        catalog.updateFromAnswer(CatalogKeys.ROLES, GRANTED, 6);

        assertThat(catalog.row(CatalogKeys.ROLES)).isEqualTo(REVOKED);
    }

    @Test
    void anOlderReadOfAllRowsKeepsAnAnsweredRowAndANewerOneRemovesIt() {
        catalog.updateFromAnswer(CatalogKeys.ROLES, GRANTED, 7);

        catalog.replaceAll(BootstrapRows.of(FOUNDING), 6);
        assertThat(catalog.row(CatalogKeys.ROLES)).isEqualTo(GRANTED);
        catalog.replaceAll(BootstrapRows.of(FOUNDING), 8);
        assertThat(catalog.row(CatalogKeys.ROLES)).isEmpty();
    }

    @Test
    void theLogDecidesARowOnceItHasPassedTheAnswer() {
        catalog.updateFromAnswer(CatalogKeys.ROLES, GRANTED, 8);
        catalog.update(CatalogKeys.ROLES, REVOKED, 7);

        catalog.update(CatalogKeys.table("other"), Optional.empty(), 9);

        assertThat(catalog.row(CatalogKeys.ROLES)).isEqualTo(REVOKED);
    }

    @Test
    void anOlderCatalogIsIgnored() {
        catalog.replaceAll(new TreeMap<>(), 4);

        assertThat(catalog.nodes()).hasSize(3);
    }

    @Test
    void aMalformedRowIsIgnored() {
        catalog.update(CatalogKeys.table("odd"), Optional.of(Bytes.utf8("?")), 6);

        assertThat(catalog.table("odd")).isEmpty();
        assertThat(catalog.nodes()).hasSize(3);
    }

    @Test
    void guaranteesFollowTheNewestPolicy() {
        TableEntry made = create("carts").table();
        assertThat(catalog.guarantees(made.id()).flatMap(g -> g.policy().floor())).isEmpty();
        TablePolicy usual = made.policy();
        TablePolicy strict =
                new TablePolicy(
                        usual.replication(),
                        usual.replicas(),
                        usual.shards(),
                        usual.partitioning(),
                        usual.versionAge(),
                        usual.consistency(),
                        Optional.of(Consistency.CAUSAL));
        TableEntry altered = new TableEntry(made.id(), "carts", strict);
        catalog.update(
                CatalogKeys.table("carts"),
                Optional.of(TableEntryCodec.INSTANCE.encode(altered)),
                7);

        assertThat(catalog.guarantees(made.id()).flatMap(g -> g.policy().floor()))
                .contains(Consistency.CAUSAL);
        catalog.update(CatalogKeys.table("carts"), Optional.empty(), 8);
        assertThat(catalog.guarantees(made.id())).isEmpty();
    }

    @Test
    void aSavedCatalogIsLoadedUnchanged() {
        create("carts");
        MemoryDisk disk = new MemoryDisk();
        new CatalogFile(disk).save(catalog);
        Catalog again = new Catalog();
        new CatalogFile(disk).load(again);

        assertThat(again.rows()).isEqualTo(catalog.rows());
        assertThat(again.version()).isEqualTo(catalog.version());
        assertThat(again.table("carts")).isEqualTo(catalog.table("carts"));
    }

    /// A removed replica of the system group holds an older state of the table, and reads all of it
    /// after a restart.
    @Test
    void aRemovedNodeStaysRemovedWhenAnOlderCatalogIsRead() {
        NodeEntry gone = new NodeEntry(new NodeId(3), "n3", "c");
        Bytes row = NodeEntryCodec.INSTANCE.encode(gone);
        catalog.update(CatalogKeys.removedNode(gone.id()), Optional.of(row), 6);

        catalog.replaceAll(BootstrapRows.of(FOUNDING), 7);

        assertThat(catalog.isRemoved(gone.id())).isTrue();
        assertThat(catalog.nameOf(gone.id())).isEqualTo("n3");
        assertThat(catalog.rows()).containsKey(CatalogKeys.removedNode(gone.id()));
    }
}
