package io.capstan.sqlstore;

import io.capstan.client.ReadOptions;
import io.capstan.client.net.CapstanClient;
import io.capstan.client.net.ClusterCatalog;
import io.capstan.client.net.ClusterPlacements;
import io.capstan.client.net.Table;
import io.capstan.core.Bytes;
import io.capstan.core.catalog.NodeEntry;
import io.capstan.core.catalog.TableEntry;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.consistency.SessionToken;
import io.capstan.core.consistency.Trait;
import io.capstan.core.format.Feature;
import io.capstan.core.id.TableId;
import io.capstan.core.locality.JournalName;
import io.capstan.core.locality.Localities;
import io.capstan.core.locality.Locality;
import io.capstan.core.locality.Placement;
import io.capstan.core.request.FeedPage;
import io.capstan.core.request.FeedPoll;
import io.capstan.core.request.Outcome;
import io.capstan.core.shard.KeyRange;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.core.time.HybridTime;
import io.capstan.sql.schema.OnPartition;
import io.capstan.sql.store.KvException;
import io.capstan.sql.store.KvSides;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;

/// The sides of the cluster: its regions if every node names one and there are several, and else
/// its nodes. A journal is an ordinary table with isolation, whose placement is its side.
record ClusterSides(CapstanClient client, Keyspaces keyspaces) implements KvSides {
    private static final ReadOptions AT_HAND =
            ReadOptions.at(Consistency.EVENTUAL).withDeadline(Duration.ofSeconds(2));

    /// A region with so many nodes keeps its journal on as many.
    private static final int JOURNAL_REPLICAS = 3;

    @Override
    public List<Side> of(String database, Consistency level) {
        return keyspaces.call(() -> sidesIn(client.catalog(ReadOptions.at(level)), database));
    }

    private static List<Side> sidesIn(ClusterCatalog catalog, String database) {
        List<Side> sides = new ArrayList<>();
        for (TableEntry table : catalog.tablesWithoutCommitWait()) {
            JournalName journal = JournalName.of(table.name()).orElse(null);
            if (journal == null || !journal.database().equals(database)) continue;
            Placement place = ClusterPlacements.placement(catalog, table.id());
            sides.add(
                    new Side(
                            JournalName.sideOf(place),
                            journal,
                            missingShards(catalog, journal, place).size()));
        }
        return sides;
    }

    @Override
    public List<String> without(String database, String keyspace) {
        return keyspaces.call(() -> {
            ClusterCatalog catalog = client.catalog(ReadOptions.DEFAULT);
            List<String> names = new ArrayList<>();
            for (Side side : sidesIn(catalog, database)) {
                Placement place = placementOf(catalog, side.journal().table());
                if (!mayLieIn(catalog, keyspaces.table(keyspace).id(), place)
                        || missingShards(catalog, side.journal(), place).stream()
                                .anyMatch(table -> table.name().equals(keyspace)))
                    names.add(side.name());
            }
            return names;
        });
    }

    private Placement placementOf(ClusterCatalog catalog, String keyspace) {
        return ClusterPlacements.placement(catalog, keyspaces.table(keyspace).id());
    }

    @Override
    public void createJournals(String database) {
        keyspaces.run(() -> {
            client.requireActive(Feature.TENTATIVE_COMMITS, OnPartition.OPTION);
            ClusterCatalog catalog = client.catalog(ReadOptions.DEFAULT);
            List<Placement> places = places(catalog);
            for (Placement place : places) {
                requireAllShards(catalog, database, place, places.size());
                requireNoOverlap(catalog, database, place);
            }
            List<Side> existing = new ArrayList<>(sidesIn(catalog, database));
            for (Placement place : places) {
                String name = JournalName.sideOf(place);
                if (existing.stream().anyMatch(side -> side.name().equals(name))) continue;
                existing.add(new Side(name, new JournalName(database, freeSlot(existing)), 0));
                create(existing.getLast().journal(), place, catalog);
            }
        });
    }

    private static List<Placement> places(ClusterCatalog catalog) {
        Localities localities = ClusterPlacements.localities(catalog);
        List<NodeEntry> nodes =
                catalog.nodes().stream().sorted(Comparator.comparing(NodeEntry::name)).toList();
        List<String> regions =
                nodes.stream().map(node -> localities.of(node.id()).region()).distinct().toList();
        if (regions.size() > 1 && !regions.contains(""))
            return regions.stream()
                    .map(region -> new Placement(List.of(new Locality(region, "")), Locality.NONE))
                    .toList();
        return nodes.stream()
                .map(node -> Placement.NONE.onNodes(new TreeMap<>(Map.of(node.id(), node.name()))))
                .toList();
    }

    /// The sides change from regions to nodes, or back, when the cluster loses or gains a region.
    private static void requireNoOverlap(ClusterCatalog catalog, String database, Placement place) {
        Localities localities = ClusterPlacements.localities(catalog);
        for (TableEntry table : catalog.tablesWithoutCommitWait()) {
            if (JournalName.of(table.name()).filter(it -> it.database().equals(database)).isEmpty())
                continue;
            Placement other = ClusterPlacements.placement(catalog, table.id());
            String side = JournalName.sideOf(other);
            if (!side.equals(JournalName.sideOf(place))
                    && catalog.nodes().stream()
                            .anyMatch(node ->
                                    place.allows(node.id(), localities)
                                            && other.allows(node.id(), localities)))
                throw new KvException(
                        KvException.Kind.UNSUPPORTED,
                        "the new side "
                                + JournalName.sideOf(place)
                                + " would share a node with the side "
                                + side
                                + "; first run: SELECT capstan_remove_side('"
                                + side
                                + "')");
        }
    }

    private static int freeSlot(List<Side> existing) {
        return IntStream.range(0, JournalName.MAX_SIDES)
                .filter(slot -> existing.stream().noneMatch(side -> side.journal().slot() == slot))
                .findFirst()
                .orElseThrow(ClusterSides::tooManySides);
    }

    private static KvException tooManySides() {
        return new KvException(
                KvException.Kind.UNSUPPORTED,
                "a database can continue on at most "
                        + JournalName.MAX_SIDES
                        + " sides; start the nodes with --locality region=NAME, so that each region is one side");
    }

    private static void requireAllShards(
            ClusterCatalog catalog, String database, Placement place, int sides) {
        if (sides > JournalName.MAX_SIDES) throw tooManySides();
        var journal = new JournalName(database, 0);
        for (TableEntry table : missingShards(catalog, journal, place))
            if (table.name().equals(journal.mainTable()) || mayLieIn(catalog, table.id(), place))
                throw new KvException(
                        KvException.Kind.UNSUPPORTED,
                        JournalName.sideOf(place)
                                + " could not continue alone, because it lacks a replica of a shard of "
                                + table.name()
                                + (table.policy().replicas() < sides
                                        ? "; run: capstan table alter "
                                                + table.name()
                                                + " --replicas "
                                                + sides
                                        : "; remove any placement of that table or its directory, and wait until capstan status shows no move"));
    }

    /// Whether the table's placement allows a node of the side.
    private static boolean mayLieIn(ClusterCatalog catalog, TableId table, Placement side) {
        Localities localities = ClusterPlacements.localities(catalog);
        Placement wanted = ClusterPlacements.placement(catalog, table);
        return catalog.nodes().stream()
                .anyMatch(node ->
                        side.allows(node.id(), localities) && wanted.allows(node.id(), localities));
    }

    /// The table of each shard that the side lacks.
    private static List<TableEntry> missingShards(
            ClusterCatalog catalog, JournalName journal, Placement place) {
        Localities localities = ClusterPlacements.localities(catalog);
        List<ShardDescriptor> shards = catalog.shards();
        List<TableEntry> missing = new ArrayList<>();
        for (TableEntry table : catalog.tablesWithoutCommitWait())
            if (journal.covers(table.name()) && table.policy().has(Trait.TRANSACTIONS))
                for (ShardDescriptor shard : shards)
                    if (shard.table().equals(table.id())
                            && shard.holders().stream()
                                    .noneMatch(member -> place.allows(member.node(), localities)))
                        missing.add(table);
        return missing;
    }

    private void create(JournalName journal, Placement place, ClusterCatalog catalog) {
        Localities localities = ClusterPlacements.localities(catalog);
        long nodes =
                catalog.nodes().stream()
                        .filter(node -> place.allows(node.id(), localities))
                        .count();
        SortedMap<String, String> options = new TreeMap<>();
        options.put("partitioning", "range");
        options.put("replicas", Integer.toString(nodes < JOURNAL_REPLICAS ? 1 : JOURNAL_REPLICAS));
        var _ = keyspaces.create(journal.table(), options, place, Optional.empty());
    }

    @Override
    public HybridTime resolvedTime(String keyspace) {
        return keyspaces.call(() -> {
            Table table = keyspaces.table(keyspace);
            HybridTime earliest = HybridTime.MAX;
            Bytes from = Bytes.EMPTY;
            do {
                FeedPage page = ask(table, from);
                earliest = HybridTime.min(earliest, page.spans().getFirst().time());
                from = page.shardEnd();
            } while (!from.isEmpty());
            return earliest;
        });
    }

    @Override
    public Set<String> ledWithin(JournalName journal) {
        return keyspaces.call(() -> ledWithin(client.catalog(AT_HAND), journal));
    }

    private Set<String> ledWithin(ClusterCatalog catalog, JournalName journal) {
        Localities localities = ClusterPlacements.localities(catalog);
        List<ShardDescriptor> shards = catalog.shards();
        Set<String> led = new TreeSet<>();
        Placement side = placementOf(catalog, journal.table());
        for (TableEntry table : catalog.tablesWithoutCommitWait())
            if (journal.covers(table.name()))
                for (ShardDescriptor shard : shards)
                    if (shard.table().equals(table.id())
                            && shard.hasMajority(node -> side.allows(node, localities)))
                        led.add(table.name());
        return led;
    }

    /// A replica that has missed a split answers for both halves, with a time before the split.
    private static FeedPage ask(Table table, Bytes from) {
        FeedPoll poll = FeedPoll.ofResolvedTime(new KeyRange(from, Bytes.EMPTY));
        var answer = StepWaiter.join(table.sendWithToken(poll, AT_HAND, SessionToken.NONE));
        return (FeedPage) ((Outcome.Done) answer.outcome()).result();
    }
}
