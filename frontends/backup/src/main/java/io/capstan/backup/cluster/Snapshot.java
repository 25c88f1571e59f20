package io.capstan.backup.cluster;

import io.capstan.backup.BackupException;
import io.capstan.backup.format.Gap;
import io.capstan.backup.format.SavedTable;
import io.capstan.backup.row.RowCursor;
import io.capstan.backup.row.SavedRow;
import io.capstan.client.ReadOptions;
import io.capstan.client.SessionTokenText;
import io.capstan.client.gateway.LoadingMark;
import io.capstan.client.net.CapstanClient;
import io.capstan.client.net.CapstanException;
import io.capstan.client.net.HeldVersions;
import io.capstan.client.net.Table;
import io.capstan.client.net.Transaction;
import io.capstan.client.transaction.TransactionOptions;
import io.capstan.core.Bytes;
import io.capstan.core.catalog.CatalogKeys;
import io.capstan.core.catalog.TableCopy;
import io.capstan.core.catalog.TableEntry;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.consistency.Durations;
import io.capstan.core.consistency.ParseResult;
import io.capstan.core.consistency.Trait;
import io.capstan.core.format.Feature;
import io.capstan.core.id.ClusterId;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.TableId;
import io.capstan.core.locality.JournalName;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.TransactionQuery;
import io.capstan.core.request.TransactionResult;
import io.capstan.core.shard.KeyRange;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.core.time.HybridTime;
import io.capstan.core.transaction.ReadTime;
import io.capstan.core.transaction.RowsToRead;
import io.capstan.sql.layout.KeyspaceNames;
import io.capstan.sql.layout.StorageKeys;
import io.capstan.sql.layout.StoredCatalog;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;

/// Some tables of a cluster as of one timestamp. Tables without isolation cannot be read as of a
/// time, so their current rows are read.
///
/// If a shard has dropped the versions of that time, reading goes on with newer ones, and the
/// snapshot is no longer [consistent][#inconsistency]. With a time that the user chose, it fails.
public final class Snapshot {
    /// So often it lists the tables again, if they have changed while it chose its time.
    private static final int MAX_LISTINGS = 10;

    private final CapstanClient client;
    private List<TableEntry> tables;
    private final TableDescriptions descriptions;
    private final boolean hasTransactions;
    private final boolean isTimeChosen;

    private final HybridTime time;
    private final Set<NodeId> silentNodes = new TreeSet<>();
    private final List<Gap> gaps = new ArrayList<>();
    private Optional<String> inconsistency = Optional.empty();

    /// Takes a snapshot as of `at`, or else one that includes everything acknowledged so far.
    public Snapshot(CapstanClient client, TableSelection selection, Optional<Instant> at) {
        this(client, selection, at, Set.of());
    }

    /// The same without the tables that these names select.
    public Snapshot(
            CapstanClient client,
            TableSelection selection,
            Optional<Instant> at,
            Set<String> leftOut) {
        this.client = client;
        tables = List.of();
        hasTransactions = clusterVersion(client) >= Feature.TRANSACTIONS.since();
        isTimeChosen = at.isPresent();
        HybridTime now = settleTables(() -> selectedTables(client, selection, leftOut));
        time = at.map(chosen -> checked(chosen, now)).orElse(now);
        // Only a version that is read after the time covers the formats of all rows.
        descriptions = new TableDescriptions(client, clusterVersion(client));
        noteStaleTables();
    }

    /// Finds the tables, and returns a time before and after which they were the same. Only the
    /// first round asks all shards, so a later one is short enough to fit between two changes.
    private HybridTime settleTables(Supplier<List<TableEntry>> listing) {
        HybridTime now = HybridTime.ZERO;
        List<TableEntry> listed = listing.get();
        for (int round = 0; round < MAX_LISTINGS; round++) {
            Set<TableEntry> asked = new LinkedHashSet<>(tables);
            tables = listed;
            List<TableEntry> added =
                    tables.stream()
                            .filter(table -> isPointInTime(table) && !asked.contains(table))
                            .toList();
            now =
                    HybridTime.max(
                            now, hasTransactions ? newestTime(client, added) : clusterTime(client));
            listed = listing.get();
            if (listed.equals(tables)) return now;
        }
        inconsistency = Optional.of("tables are created, altered or dropped without a pause");
        return now;
    }

    /// One that was taken earlier, of all these tables.
    public Snapshot(
            CapstanClient client, List<TableEntry> tables, HybridTime time, boolean isTimeChosen) {
        this.client = client;
        this.tables = tables;
        this.time = time;
        this.isTimeChosen = isTimeChosen;
        hasTransactions = true;
        descriptions = new TableDescriptions(client, clusterVersion(client));
        noteStaleTables();
    }

    private void noteStaleTables() {
        for (TableEntry table : tables)
            if (!isPointInTime(table)
                    && !omitsRows(table)
                    && CurrentRows.mayLackWrites(table.policy()))
                gaps.add(
                        new Gap(
                                TableSelection.nameFor(table),
                                false,
                                table.name()
                                        + " may lack acknowledged writes: its consistency_floor forbids reads that bound their staleness"));
    }

    /// Reads for another node, which has taken the snapshot and holds its versions.
    public Snapshot(CapstanClient client, HybridTime time) {
        this.client = client;
        this.time = time;
        tables = List.of();
        descriptions = new TableDescriptions(client, 0);
        hasTransactions = true;
        isTimeChosen = true;
    }

    /// A journal belongs to one side, which may be absent. Its commits are saved once they are
    /// applied or held.
    public static boolean isSaved(TableEntry table) {
        return !table.id().equals(TableId.SYSTEM) && !JournalName.isOne(table.name());
    }

    /// Those first that lose their old versions first.
    private static List<TableEntry> selectedTables(
            CapstanClient client, TableSelection selection, Set<String> leftOut) {
        List<TableEntry> all =
                client.tables().stream()
                        .filter(Snapshot::isSaved)
                        .filter(table -> !leftOut.contains(TableSelection.nameFor(table)))
                        .sorted(
                                Comparator.comparing(Snapshot::hasOnlyCurrentRows)
                                        .thenComparing(table -> table.policy().versionAge()))
                        .toList();
        return selection.select(all, TableSelection::nameFor, "the cluster");
    }

    private static boolean hasOnlyCurrentRows(TableEntry table) {
        return !table.policy().has(Trait.TRANSACTIONS);
    }

    /// Asks the catalog, because nodes of the first release do not answer requests they do not
    /// know.
    public static long clusterVersion(CapstanClient client) {
        return client.systemTable()
                .get(CatalogKeys.CLUSTER_VERSION)
                .map(row -> row.value().longAt(0))
                .orElse(0L);
    }

    /// [ClusterId#UNKNOWN] until a node that knows it has answered the client.
    public static ClusterId clusterOf(CapstanClient client) {
        return SessionTokenText.parse(client.exportSession())
                        instanceof ParseResult.Value<SessionTokenText.ClusterToken>(var session)
                ? session.cluster()
                : ClusterId.UNKNOWN;
    }

    public static HybridTime clusterTime(CapstanClient client) {
        try (Transaction empty = client.begin()) {
            return HybridTime.ofMillis(empty.id().startMillis());
        }
    }

    /// Asks every shard, because its clock may be ahead of the others.
    static HybridTime newestTime(CapstanClient client, List<TableEntry> tables) {
        Map<TableId, TableEntry> byId = new TreeMap<>();
        tables.forEach(table -> byId.put(table.id(), table));
        HybridTime newest = clusterTime(client);
        for (ShardDescriptor shard : client.shards()) {
            TableEntry table = byId.get(shard.table());
            if (table == null) continue;
            try {
                newest =
                        HybridTime.max(
                                newest,
                                read(
                                                client,
                                                table.id(),
                                                shard.range().from(),
                                                1,
                                                ReadTime.atLeast(HybridTime.ZERO))
                                        .stamp());
            } catch (CapstanException e) {
                // A table that was just dropped or replaced makes the snapshot inconsistent.
                if (!e.is(ErrorCode.UNKNOWN_TABLE))
                    throw BlockingRequests.isTemporary(e)
                            ? new UnreadableTableException(table, e)
                            : e;
            }
        }
        return newest;
    }

    private HybridTime checked(Instant at, HybridTime now) {
        if (!hasTransactions)
            throw new BackupException("--at needs cluster version 4; run `capstan upgrade finish`");
        Instant present = Instant.ofEpochMilli(now.millis());
        if (at.isAfter(present))
            throw new BackupException("%s is in the future; name a time before %s", at, present);
        return HybridTime.ofMillis(Math.max(1, at.toEpochMilli()) + 1).previous();
    }

    /// Keeps the versions of its time until the result is closed, or that time is `maxAge` old.
    public HeldVersions holdVersions(Duration maxAge) {
        List<TableId> ids =
                tables.stream().filter(this::isPointInTime).map(TableEntry::id).toList();
        HeldVersions held = client.transactions().holdVersions(ids, maxAge);
        if (!ids.isEmpty()) held.add(time);
        return held;
    }

    /// Whether the shard with this routing key can still be read as of its time.
    public boolean hasVersions(TableEntry table, Bytes routingKey) {
        try {
            var _ = read(client, table.id(), routingKey, 1, ReadTime.exactly(time));
            return true;
        } catch (CapstanException e) {
            if (e.is(ErrorCode.LEVEL_UNAVAILABLE) || e.is(ErrorCode.TRANSACTION_CONFLICT))
                return false;
            throw e;
        }
    }

    /// What the tables that were read to their end may lack.
    public List<Gap> gaps() {
        return List.copyOf(gaps);
    }

    public HybridTime time() {
        return time;
    }

    public List<TableEntry> tables() {
        return tables;
    }

    /// Forgets the tables of this one's SQL database if that is gone, and says whether it is.
    public boolean omitIfDatabaseIsDropped(TableEntry table) {
        String database = TableSelection.nameFor(table);
        List<TableEntry> own =
                tables.stream()
                        .filter(each -> TableSelection.nameFor(each).equals(database))
                        .toList();
        Set<TableId> ids = new TreeSet<>(own.stream().map(TableEntry::id).toList());
        // A renamed database keeps its ids, and a copied table its name.
        if (!KeyspaceNames.belongsToSql(table.name())
                || client.tables().stream()
                        .anyMatch(each -> ids.contains(each.id()) || each.name().equals(database)))
            return false;
        tables = tables.stream().filter(each -> !ids.contains(each.id())).toList();
        return true;
    }

    /// As it was when the snapshot was taken, whatever its time.
    public SavedTable describe(TableEntry table) {
        return descriptions.of(table);
    }

    public boolean isTimeChosen() {
        return isTimeChosen;
    }

    /// Whether the table is read as of [#time].
    public boolean isPointInTime(TableEntry table) {
        return hasTransactions && !hasOnlyCurrentRows(table);
    }

    /// See [SavedTable#omitsRows].
    public static boolean omitsRows(TableEntry table) {
        return SavedTable.empty(table.name(), table.policy()).omitsRows();
    }

    /// Throws for a [ClosableTable] that is half restored. Its backup could not be restored, and
    /// must not count as one that lets retention delete the earlier ones.
    public void requireWhole(TableEntry table) {
        if (isClosed(table)) throw new UnreadableTableException(table);
    }

    public boolean isClosed(TableEntry table) {
        return LoadingMark.appliesTo(table.name(), table.policy().keepsPrefixes())
                && ClosableTable.isClosedIn(
                        read(table, new KeyRange(LoadingMark.KEY, LoadingMark.KEY.prefixEnd())));
    }

    /// Why the rows read so far may have only a part of some transaction.
    public Optional<String> inconsistency() {
        return hasTransactions || clusterVersion(client) < Feature.TRANSACTIONS.since()
                ? inconsistency
                : Optional.of("the cluster's version was raised");
    }

    /// A table that an online copy has replaced counts as dropped, with `CAP-1301`. The copy has
    /// other quorums, no old versions, and perhaps another order.
    public RowCursor read(TableEntry table) {
        return read(table, KeyRange.ALL);
    }

    public RowCursor read(TableEntry table, KeyRange range) {
        if (omitsRows(table)) return () -> null;
        if (isPointInTime(table))
            return new TableCursor(
                    table.name(), table.policy(), range, start -> page(table, start));
        Table current = client.table(table.name());
        var live = new LiveReplicaRows(client, current, silentNodes);
        RowCursor rows =
                LiveReplicaRows.suit(current.policy())
                        ? live.read(range)
                        : new CurrentRows(client, current).read(range);
        return () -> {
            try {
                SavedRow row = rows.next();
                if (row == null) readEnded(table, live);
                return row;
            } finally {
                requireSame(table, current);
            }
        };
    }

    /// That of the SQL database with this main table, as it is now.
    public StoredCatalog presentCatalog(TableEntry main) {
        return BlockingRequests.read(() -> {
            Table current = client.table(main.name());
            StoredCatalog catalog =
                    client.transact(
                            TransactionOptions.READ_ONLY.asLinearizable(),
                            tx -> SavedSqlCatalog.read(tx, current));
            requireSame(main, current);
            return catalog;
        });
    }

    /// That of the last millisecond before an entry was dropped, found by bisection.
    public StoredCatalog lastCatalogWith(TableEntry main, int oid) {
        Bytes key = StorageKeys.catalogEntry(oid);
        HybridTime with = time;
        for (long without = newestTime(client, List.of(main)).millis();
                without - with.millis() > 1; ) {
            HybridTime middle = HybridTime.ofMillis((with.millis() + without) / 2);
            if (new Snapshot(client, middle).read(main, new KeyRange(key, key.prefixEnd())).next()
                    == null) without = middle.millis();
            else with = middle;
        }
        return SavedSqlCatalog.read(new Snapshot(client, with).read(main), main.name());
    }

    private void readEnded(TableEntry table, LiveReplicaRows rows) {
        rows.gap().ifPresent(text -> gaps.add(new Gap(TableSelection.nameFor(table), false, text)));
        // Expiries and quorums were derived from the policy.
        if (!BlockingRequests.read(() -> client.catalog(ReadOptions.DEFAULT).table(table.name()))
                .equals(table))
            inconsistency = Optional.of("table " + table.name() + " was altered");
    }

    private static void requireSame(TableEntry table, Table current) {
        if (!current.id().equals(table.id()))
            throw CapstanException.refused(
                    ErrorCode.UNKNOWN_TABLE, "table " + table.name() + " was replaced");
    }

    private CapstanClient.Page page(TableEntry table, Bytes start) {
        try {
            return page(
                    table,
                    start,
                    inconsistency.isPresent() ? ReadTime.atLeast(time) : ReadTime.exactly(time));
        } catch (CapstanException e) {
            if (e.is(ErrorCode.TRANSACTION_CONFLICT)) {
                requireSame(table, client.table(table.name()));
                if (isTimeChosen) requireHistory(table);
            }
            if (inconsistency.isPresent() || !e.is(ErrorCode.LEVEL_UNAVAILABLE)) throw e;
            String why =
                    "table "
                            + table.name()
                            + " no longer has the versions of "
                            + Instant.ofEpochMilli(time.millis())
                            + " (version_age="
                            + Durations.format(table.policy().versionAge())
                            + ")";
            if (isTimeChosen)
                throw new BackupException("%s; name a later time, or restore a backup", why);
            inconsistency = Optional.of(why);
            return page(table, start);
        }
    }

    private void requireHistory(TableEntry table) {
        for (TableCopy copy : client.catalog(ReadOptions.DEFAULT).copies()) {
            if (copy.target().id().equals(table.id()) && copy.completeAt().isAfter(time))
                throw new BackupException(
                        "the history of table %s before %s is gone: a copy with another policy replaced the table then; name a later time, or restore a backup",
                        table.name(), Instant.ofEpochMilli(copy.completeAt().millis() + 1));
        }
    }

    private CapstanClient.Page page(TableEntry table, Bytes start, ReadTime at) {
        var found =
                (TransactionResult.RowsRead)
                        read(client, table.id(), start, TableCursor.PAGE_ROWS, at).result();
        return new CapstanClient.Page(
                found.rows(), found.page().orElseThrow().routingKeys().until());
    }

    /// Not a `Transaction`, which ends after an hour and cannot be given a time.
    private static Outcome.Done read(
            CapstanClient client, TableId table, Bytes start, int limit, ReadTime at) {
        var query =
                new TransactionQuery.Read(
                        new RowsToRead.Page(KeyRange.ALL, start, limit), at, Optional.empty());
        return BlockingRequests.read(() ->
                BlockingRequests.awaitDone(client.send(table, Consistency.LINEARIZABLE, query)));
    }
}
