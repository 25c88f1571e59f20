package io.capstan.node.catalog;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.Bytes;
import io.capstan.core.catalog.CatalogKeys;
import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.ShardId;
import io.capstan.core.id.TableId;
import io.capstan.core.request.Condition;
import io.capstan.core.request.Mutation;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.node.control.TableCreation;
import io.capstan.node.harness.MemoryDisk;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ShardStateTest {
    private static final Bytes AT = Bytes.utf8("m");
    private static final ShardId NEXT = new ShardId(2 + TablePolicy.DEFAULT.shards());

    private final Catalog catalog = new Catalog();
    private final TableId table;
    private final List<ShardDescriptor> shards;

    ShardStateTest() {
        List<NodeId> nodes = List.of(new NodeId(1), new NodeId(2), new NodeId(3));
        TableCreation creation = TableCreation.of(catalog, "carts", TablePolicy.DEFAULT, nodes);
        write(creation.mutations());
        table = creation.table().id();
        shards = List.copyOf(catalog.shardsOf(table).values());
    }

    private void write(List<Mutation> mutations) {
        for (Mutation each : mutations)
            catalog.update(
                    each.key(),
                    each instanceof Mutation.Put put ? Optional.of(put.value()) : Optional.empty(),
                    catalog.version() + 1);
    }

    private ShardId id(int number) {
        return shards.get(number).shard();
    }

    private void merge(int left, int right) {
        var intent = new BoundsIntent.Merge(table, id(left), 1, id(right), AT, 1);
        write(BoundsRows.ofMerge(intent, shards.get(left)));
    }

    @Test
    void aReservedIdIsNotDropped() {
        var intent = new BoundsIntent.Split(table, id(0), 1, NEXT, AT, true);
        write(
                List.of(
                        new Mutation.Put(CatalogKeys.NEXT_SHARD, Bytes.ofLong(NEXT.value() + 1)),
                        new Mutation.Put(intent.key(), intent.encode())));
        assertThat(catalog.shardState(NEXT)).isEqualTo(new ShardState.Reserved(id(0)));
        assertThat(catalog.intent(id(0))).contains(intent);
    }

    @Test
    void anAnswerAboutOneRowMakesNoShardDropped() {
        Bytes next = Bytes.ofLong(NEXT.value() + 1);
        catalog.updateFromAnswer(CatalogKeys.NEXT_SHARD, Optional.of(next), 1_000);
        catalog.updateFromAnswer(CatalogKeys.shard(id(1)), Optional.empty(), 1_000);
        assertThat(catalog.shardState(NEXT)).isEqualTo(new ShardState.Unknown());
        assertThat(catalog.shardState(id(1))).isEqualTo(new ShardState.Unknown());

        MemoryDisk disk = new MemoryDisk();
        new CatalogFile(disk).save(catalog);
        Catalog restarted = new Catalog();
        new CatalogFile(disk).load(restarted);
        assertThat(restarted.shardState(NEXT)).isEqualTo(new ShardState.Unknown());
        assertThat(restarted.shardState(id(1))).isEqualTo(new ShardState.Live(shards.get(1)));
    }

    @Test
    void aMergedIdLeadsToItsLastSuccessor() {
        merge(1, 2);
        merge(0, 1);
        assertThat(catalog.shardState(id(2))).isEqualTo(new ShardState.Merged(id(1)));
        assertThat(catalog.successor(id(2))).isEqualTo(id(0));
        assertThat(catalog.isDropped(id(2))).isFalse();
    }

    @Test
    void aMergedIdIsDroppedWithItsTable() {
        merge(0, 1);
        write(List.of(new Mutation.Delete(CatalogKeys.table("carts"))));
        for (Bytes key : BoundsRows.keysOf(catalog, table))
            write(List.of(new Mutation.Delete(key)));
        assertThat(catalog.isDropped(id(1))).isTrue();
    }

    @Test
    void anAnswerDoesNotStandInForTheShardsThatTheCatalogLacks() {
        Bytes key = BoundsKeys.lastChange(table);
        catalog.updateFromAnswer(key, Optional.of(AT), 1_000);
        assertThat(BoundsRows.sameShards(catalog, table)).isEqualTo(new Condition.Absent(key));
    }

    @Test
    void intentsKeepTheirBytes() {
        var split = new BoundsIntent.Split(table, id(0), 7, id(1), AT, true);
        var merge = new BoundsIntent.Merge(table, id(0), 7, id(1), AT, 9);
        String both = "00000000000000020000000000000002070000000000000003016d";
        assertThat(split.encode().hex()).isEqualTo("01" + both + "01");
        assertThat(merge.encode().hex()).isEqualTo("02" + both + "09");
        assertThat(BoundsIntent.decode(merge.encode())).contains(merge);
    }
}
