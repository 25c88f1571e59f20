package io.capstan.client.net;

import io.capstan.client.ReadOptions;
import io.capstan.core.Bytes;
import io.capstan.core.catalog.Job;
import io.capstan.core.catalog.JobKeys;
import io.capstan.core.catalog.TableEntry;
import io.capstan.core.directory.Directory;
import io.capstan.core.directory.DirectoryEntry;
import io.capstan.core.format.Feature;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.TableId;
import io.capstan.core.locality.Placement;
import io.capstan.core.policy.DirectoryOptions;
import io.capstan.core.policy.PolicyCheck;
import io.capstan.core.request.AdminOperation;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.shard.PartitionLayout;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;

/// Creates tables with `partitioning=directory`, and reads and changes their directories. A change
/// waits until its job has ended, and throws if that failed or was cancelled.
///
/// @param progress is shown the job at every look
public record Directories(CapstanClient client, Consumer<Job> progress) {
    private static final int ROWS_PER_LOOK = 64;

    public Directories(CapstanClient client) {
        this(client, job -> {});
    }

    /// Empty if the table has another partitioning.
    public static Optional<Directory> find(ClusterCatalog catalog, TableId table) {
        return Directory.in(catalog.rows(Directory.key(table)), table);
    }

    /// The ids of all directory tables.
    public static List<TableId> tables(ClusterCatalog catalog) {
        return JobKeys.idsUnder(Directory.PREFIX, catalog.rows(Directory.PREFIX)).stream()
                .map(TableId::new)
                .toList();
    }

    /// Refused with `CAP-1303` if the table has another partitioning.
    public static Directory of(ClusterCatalog catalog, TableEntry table) {
        return find(catalog, table.id())
                .orElseThrow(() ->
                        CapstanException.refused(
                                ErrorCode.IMPOSSIBLE_POLICY, Directory.missingIn(table.name())));
    }

    /// Creates a table whose partitions are its keys up to the first `/`. `options`: those of
    /// `capstan table create`, with `placement` and `leader_preference`.
    public void create(String name, Map<String, String> options) {
        SortedMap<String, String> placement = new TreeMap<>(options);
        placement.keySet().retainAll(List.of(Placement.PLACES, Placement.LEADER_PREFERENCE));
        SortedMap<String, String> others = DirectoryOptions.ofDirectoryTable(options);
        others.keySet().removeAll(placement.keySet());
        PolicyCheck check = DirectoryOptions.draft(others);
        if (!(check instanceof PolicyCheck.Accepted accepted))
            throw CapstanException.refused(ErrorCode.IMPOSSIBLE_POLICY, check.toString());
        create(
                new AdminOperation.CreateTable(
                        name, accepted.policy(), options.containsKey("consistency")),
                placement,
                PartitionLayout.KEY_VALUE);
    }

    /// `table` has the policy of a range table; `placement` has options of a [Placement], or none.
    public void create(
            AdminOperation.CreateTable table,
            SortedMap<String, String> placement,
            PartitionLayout layout) {
        new FeatureCheck(client, Feature.DIRECTORIES).require("partitioning=directory");
        new ClusterAdministration(client)
                .run(
                        new AdminOperation.CreateDirectoryTable(
                                new AdminOperation.CreatePlacedTable(table, placement), layout));
    }

    public List<DirectoryEntry> entries(Table table) {
        return of(client.catalog(ReadOptions.DEFAULT), table.entry()).entries();
    }

    /// Changes the partition's `placement` or `leader_preference`, and gives it an entry if it has
    /// none. It need not have rows.
    public void move(TableId table, String partition, Map<String, String> options) {
        move(table, partition, options, List.of());
    }

    /// Like above; `nodes`, if there are any, take the place of the option `placement`.
    public void move(
            TableId table, String partition, Map<String, String> options, List<NodeId> nodes) {
        new ShardBounds(client, progress)
                .run(
                        new AdminOperation.MovePartition(
                                table, partition, new TreeMap<>(options), nodes));
    }

    /// Deletes the partition's entry, and moves its rows to the table's placement.
    public void reset(TableId table, String partition) {
        new ShardBounds(client, progress).run(new AdminOperation.ResetPartition(table, partition));
    }

    /// The prefixes of the first `limit` partitions that have rows. It skips most rows of each.
    public static List<Bytes> prefixesWithRows(Table table, PartitionLayout layout, int limit) {
        SortedSet<Bytes> prefixes = new TreeSet<>();
        Bytes from = layout.head();
        Bytes after = Bytes.EMPTY;
        while (prefixes.size() < limit) {
            CapstanClient.Page page =
                    table.page(
                            from,
                            layout.head().prefixEnd(),
                            ROWS_PER_LOOK,
                            after,
                            ReadOptions.DEFAULT);
            page.rows().forEach(row -> layout.prefixIn(row.key()).ifPresent(prefixes::add));
            if (page.more().isEmpty()) break;
            Optional<Bytes> last =
                    page.rows().isEmpty()
                            ? Optional.empty()
                            : layout.prefixIn(page.rows().getLast().key());
            from = last.map(prefix -> layout.span(prefix).until()).orElse(from);
            after = last.isPresent() ? Bytes.EMPTY : page.more();
        }
        return prefixes.stream().limit(limit).toList();
    }
}
