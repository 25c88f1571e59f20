package io.capstan.sqlstore;

import io.capstan.client.ReadOptions;
import io.capstan.client.net.CapstanClient;
import io.capstan.client.net.CapstanException;
import io.capstan.core.Bytes;
import io.capstan.core.catalog.CatalogKeys;
import io.capstan.core.catalog.ConfirmedSteps;
import io.capstan.core.catalog.NodeEntry;
import io.capstan.core.catalog.TableCopy;
import io.capstan.core.catalog.TableEntry;
import io.capstan.core.catalog.TableFence;
import io.capstan.core.catalog.TableFence.Stage;
import io.capstan.core.id.TableId;
import io.capstan.core.request.Row;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.sql.store.Keyspace;
import io.capstan.sql.store.KvConversions;
import io.capstan.sql.store.KvException;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;

/// Writes the [TableFence] of one table, and reads which nodes have confirmed it.
final class ClusterFence implements KvConversions.Fence {
    private final CapstanClient client;
    private final Keyspaces keyspaces;
    private final String name;
    private TableFence last;

    /// A confirmation speaks only for the replicas that its node had.
    private List<ShardDescriptor> shardsBefore = List.of();

    ClusterFence(CapstanClient client, Keyspaces keyspaces, TableEntry table) {
        this.client = client;
        this.keyspaces = keyspaces;
        name = table.name();
        last = read(table.id()).orElse(new TableFence(table.id(), name, 0, 0, Stage.OPEN));
    }

    ClusterFence(CapstanClient client, Keyspaces keyspaces, TableFence known) {
        this.client = client;
        this.keyspaces = keyspaces;
        name = known.name();
        last = known;
    }

    private Optional<TableFence> read(TableId table) {
        return client.systemTable()
                .get(TableFence.key(table))
                .map(Row::value)
                .map(TableFence::decode);
    }

    @Override
    public Stage stage() {
        return last.stage();
    }

    @Override
    public void set(Stage stage) {
        var next =
                new TableFence(
                        last.table(), name, client.runtime().randomLong(), last.step() + 1, stage);
        if (stage.isRunning()) shardsBefore = keyspaces.call(this::shards);
        if (!keyspaces.call(() -> write(next))) throw interrupted();
        last = next;
    }

    /// The table was dropped while its conversion ran, or just afterwards.
    void endWithoutTable() {
        set(stage() == Stage.CLOSED ? Stage.REPLACED : Stage.OPEN);
    }

    private boolean write(TableFence next) {
        try {
            return client.systemTable()
                    .compareAndSet(
                            TableFence.key(next.table()),
                            Optional.of(last.encode()).filter(_ -> last.step() > 0),
                            next.encode());
        } catch (CapstanException failure) {
            if (!failure.isUnknown()) throw failure;
            return read(next.table()).equals(Optional.of(next));
        }
    }

    @Override
    public Optional<String> obstacle() {
        return keyspaces.call(() -> unconfirmed().or(this::changeOfTable).or(this::batches));
    }

    private Optional<String> unconfirmed() {
        SortedMap<Bytes, Bytes> confirmed =
                client.catalog(ReadOptions.DEFAULT).rows(CatalogKeys.CONFIRMED);
        List<String> missing =
                client.nodes().stream()
                        .filter(node ->
                                !new ConfirmedSteps(
                                                confirmed.getOrDefault(
                                                        CatalogKeys.confirmed(node.id()),
                                                        Bytes.EMPTY))
                                        .contains(ConfirmedSteps.Step.of(last)))
                        .map(NodeEntry::name)
                        .sorted()
                        .toList();
        if (missing.isEmpty()) return Optional.empty();
        return Optional.of(
                (missing.size() == 1 ? "node " : "nodes ")
                        + String.join(", ", missing)
                        + (stage().includes(Stage.NO_WRITES)
                                ? " to exchange all writes and hints with the other replicas"
                                : " to be back, replaced or removed"));
    }

    /// No copy can begin behind a fence, but an earlier one would replace the fenced table.
    private Optional<String> changeOfTable() {
        for (TableCopy copy : client.catalog(ReadOptions.DEFAULT).copies())
            if (copy.isRunning() && copy.source().id().equals(last.table()))
                return Optional.of("job " + copy.job() + ", which copies the table");
        List<ShardDescriptor> shards = shards();
        if (shards.isEmpty()) throw interrupted();
        return shards.equals(shardsBefore)
                        && shards.stream().noneMatch(shard -> shard.configuration().isJoint())
                ? Optional.empty()
                : Optional.of("a replica of the table to finish its move");
    }

    private Optional<String> batches() {
        if ((stage() != Stage.NO_BATCHES && stage() != Stage.NO_WRITES)
                || !Keyspace.of(name, keyspaces.table(name).policy()).hasCells())
            return Optional.empty();
        try {
            return new BatchReplay(client, keyspaces)
                            .findsNoneOf(last.table(), Keyspaces.mainOf(name))
                    ? Optional.empty()
                    : Optional.of("the table's logged batches to be written");
        } catch (CapstanException _) {
            return Optional.of("all replicas of the batch log to answer");
        }
    }

    private List<ShardDescriptor> shards() {
        return client.shards().stream()
                .filter(shard -> shard.table().equals(last.table()))
                .toList();
    }

    private static KvException interrupted() {
        return new KvException(
                KvException.Kind.SERIALIZATION,
                "the conversion was interrupted, and the table is unchanged; run the statement again");
    }
}
