package io.capstan.backup.log;

import io.capstan.backup.cluster.Snapshot;
import io.capstan.backup.cluster.TableDescriptions;
import io.capstan.backup.format.ChangeLog;
import io.capstan.backup.format.LoggedTable;
import io.capstan.backup.format.SavedTable;
import io.capstan.backup.format.Segment;
import io.capstan.client.ReadOptions;
import io.capstan.client.net.CapstanClient;
import io.capstan.core.Bytes;
import io.capstan.core.catalog.CatalogKeys;
import io.capstan.core.catalog.TableCopy;
import io.capstan.core.catalog.TableEntry;
import io.capstan.core.compat.TableEntryCodec;
import io.capstan.core.consistency.Trait;
import io.capstan.core.format.Feature;
import io.capstan.core.id.TableId;
import io.capstan.core.policy.FeedSupport;
import io.capstan.core.request.Row;
import io.capstan.core.time.HybridTime;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Writes the change log. Its whole state is the last [Segment], so another node can continue it.
///
/// Invariants
/// 1. A segment lists the tables after its end was chosen. So it has every table that had rows by
///    then, and a table that is found later is scanned as of that end.
/// 2. A segment ends after the drops that it reports.
/// 3. A table whose feed has lost history is scanned as of a time after all changes so far.
/// 4. Each table has its own position, so one without a leader delays no other.
public final class LogRecorder {
    private static final Duration SEGMENT_TIME = Duration.ofSeconds(2);

    /// A segment ends early with the answers that reach this size.
    private static final int SEGMENT_BYTES = 4 << 20;

    /// A complete time that is further behind is a problem, whose reason is shown.
    private static final long USUAL_LAG_MILLIS = 10_000;

    private record End(Map<TableId, TableEntry> tables, long nextTableId, boolean lacksTable) {}

    private final CapstanClient client;
    private final ChangeLog log;
    private final long run;
    private final Polls polls;
    private final Map<TableId, TableFollower> followers = new TreeMap<>();
    private final WireWriter changes = new WireWriter();
    private final CompleteTime complete;
    private final MomentCheck check;
    private final UsersAndSettings system = new UsersAndSettings();
    private Segment last;

    /// The latest time that the log mentions.
    private HybridTime newest;

    private Optional<String> obstacle = Optional.empty();

    /// Continues after a segment, or begins a new chain, which needs a new backup.
    public LogRecorder(CapstanClient client, ChangeLog log, long run, Optional<Segment> after) {
        this.client = client;
        this.log = log;
        this.run = run;
        polls = new Polls(client);
        check = new MomentCheck(client, log);
        last = after.orElseGet(() -> origin(client));
        newest = last.until();
        complete = new CompleteTime(last.complete());
        // The holes that the former runner knew of lie in here.
        complete.addHole(last.complete(), last.until());
        Map<TableId, TableEntry> tables = tables(client);
        for (LoggedTable each : last.tables()) {
            TableEntry table = tables.get(each.id());
            if (table != null && !each.isDropped())
                each.history()
                        .ifPresent(its -> followers.put(each.id(), new TableFollower(table, its)));
        }
    }

    /// Stands before the first segment of a chain, and is not written. Merged rows need a scan,
    /// because their feed cannot begin exactly at a time.
    private static Segment origin(CapstanClient client) {
        HybridTime start = Snapshot.clusterTime(client);
        long nextId = nextTableId(client);
        var history = Optional.of(new LoggedTable.History(start, false, start));
        List<LoggedTable> tables =
                tables(client).values().stream()
                        .map(table ->
                                new LoggedTable(
                                        table.id(),
                                        SavedTable.empty(table.name(), table.policy()),
                                        table.name(),
                                        HybridTime.ZERO,
                                        false,
                                        history.filter(
                                                _ -> table.policy().has(Trait.TRANSACTIONS))))
                        .toList();
        return new Segment(
                "", "", start, start, start, HybridTime.ZERO, nextId, false, tables, Bytes.EMPTY);
    }

    private static Map<TableId, TableEntry> tables(CapstanClient client) {
        Map<TableId, TableEntry> tables = new TreeMap<>();
        client.tables().stream()
                .filter(Snapshot::isSaved)
                .forEach(table -> tables.put(table.id(), table));
        return tables;
    }

    private static long nextTableId(CapstanClient client) {
        return client.systemTable()
                .get(CatalogKeys.NEXT_TABLE)
                .map(row -> row.value().longAt(0))
                .orElse(TableId.SYSTEM.value() + 1);
    }

    /// Whether the log has the table's changes, in a cluster of this version.
    public static boolean follows(TableEntry table, long version) {
        return table.policy().has(Trait.TRANSACTIONS)
                || (version >= Feature.MERGED_ROW_FEEDS.since()
                        && FeedSupport.isAvailableSqlTable(table.name(), table.policy()));
    }

    /// The log needs the versions of all tables from this time on, also of those that it has not
    /// met.
    public HybridTime position() {
        return followers.values().stream()
                .map(TableFollower::position)
                .reduce(last.until(), HybridTime::min);
    }

    /// Why some table, or the complete time, made no progress in the last segment.
    public Optional<String> obstacle() {
        return obstacle.or(() ->
                check.refusal()
                        .filter(_ -> newest.isAfter(complete.time().plusMillis(USUAL_LAG_MILLIS)))
                        .map(why -> "no later moment can be restored yet: " + why));
    }

    public UnsavedTables unsaved() {
        return check.unsaved();
    }

    /// Records and writes one segment. After an exception the recorder must not be used again.
    public Segment recordSegment() {
        long endNanos = client.runtime().monotonicNanos() + SEGMENT_TIME.toNanos();
        while (changes.size() < SEGMENT_BYTES && client.runtime().monotonicNanos() < endNanos) {
            polls.exchange(followers.values());
            followers.values().forEach(each -> each.take(this::add));
        }
        last = endSegment();
        log.append(last);
        return last;
    }

    private void add(Segment.Change change) {
        change.write(changes);
        check.note(change);
        newest = HybridTime.max(newest, change.time());
    }

    private Segment endSegment() {
        Map<TableId, LoggedTable> known = new TreeMap<>();
        for (LoggedTable each : last.tables()) if (!each.isDropped()) known.put(each.id(), each);
        for (TableFollower each : followers.values())
            newest = HybridTime.max(newest, each.position());
        End end = chooseEnd(known.keySet());
        Map<TableId, TableEntry> present = end.tables;
        boolean lacksTable = end.lacksTable;
        system.record(client, newest, this::add);
        // Only a version that is read after the end covers the formats of all changes.
        long version = Snapshot.clusterVersion(client);
        var descriptions = new TableDescriptions(client, version);
        obstacle = Optional.empty();
        List<LoggedTable> tables = new ArrayList<>();
        for (LoggedTable each : known.values())
            if (!present.containsKey(each.id())) tables.add(dropped(each));
        for (TableEntry table : present.values()) {
            LoggedTable before = known.get(table.id());
            String earlierName = before == null ? "" : before.table().name();
            Optional<HybridTime> namedAt =
                    earlierName.equals(table.name())
                            ? Optional.of(HybridTime.ZERO)
                            : namedAt(table);
            // Without that time, the earlier owner of the name would stand in for this table.
            lacksTable |=
                    namedAt.isEmpty()
                            && known.values().stream()
                                    .anyMatch(each -> each.table().name().equals(table.name()));
            tables.add(
                    new LoggedTable(
                            table.id(),
                            descriptions.of(table),
                            earlierName,
                            namedAt.orElse(newest),
                            false,
                            follow(table, before, follows(table, version))));
        }
        if (lacksTable) complete.addHole(last.until(), newest.next());
        HybridTime reached =
                followers.values().stream()
                        .map(TableFollower::history)
                        .map(its -> HybridTime.max(its.reached(), its.since().previous()))
                        .reduce(newest, HybridTime::min);
        var segment =
                new Segment(
                        ChangeLog.name(newest, run),
                        last.name(),
                        last.until(),
                        newest,
                        last.chainStart(),
                        complete.time(),
                        end.nextTableId,
                        lacksTable,
                        tables,
                        Bytes.EMPTY);
        check.advance(complete, reached, segment, present);
        segment = segment.with(complete.time(), changes.bytes());
        changes.clear();
        return segment;
    }

    /// Sets `newest` to the end of the segment, and returns the tables of that time.
    private End chooseEnd(Set<TableId> known) {
        Set<TableId> remaining = new TreeSet<>(known);
        for (long unseenBefore = 0; ; ) {
            newest = HybridTime.max(newest, Snapshot.clusterTime(client)).next();
            long nextId = nextTableId(client);
            Map<TableId, TableEntry> present = tables(client);
            long unseen = unseenTables(nextId, known, present.keySet());
            if (!remaining.retainAll(present.keySet()) && unseen == unseenBefore)
                return new End(present, nextId, unseen > 0);
            unseenBefore = unseen;
        }
    }

    /// How many tables have come and gone since the last segment. A copy has an id long before it
    /// has a name.
    private long unseenTables(long nextId, Set<TableId> known, Set<TableId> present) {
        long first = last.nextTableId();
        if (nextId <= first && present.containsAll(known)) return 0;
        Set<TableId> seen = new TreeSet<>(known);
        seen.addAll(present);
        long unseenCopies = 0;
        for (TableCopy copy : client.catalog(ReadOptions.DEFAULT).copies()) {
            boolean hasJustSwitched =
                    copy.stage() == TableCopy.Stage.SWITCHED
                            && known.contains(copy.source().id())
                            && !present.contains(copy.source().id());
            if (seen.add(copy.target().id()) && hasJustSwitched) unseenCopies++;
        }
        return unseenCopies
                + Math.max(0, nextId - first)
                - seen.stream().filter(id -> id.value() >= first && id.value() < nextId).count();
    }

    private LoggedTable dropped(LoggedTable table) {
        Optional<LoggedTable.History> history =
                Optional.ofNullable(followers.remove(table.id()))
                        .map(TableFollower::history)
                        .or(table::history);
        history.ifPresent(this::ended);
        return new LoggedTable(
                table.id(), table.table(), table.table().name(), HybridTime.ZERO, true, history);
    }

    private void ended(LoggedTable.History history) {
        HybridTime covered =
                history.start().isAfter(HybridTime.max(history.since(), complete.time()))
                        ? HybridTime.ZERO
                        : history.reached();
        complete.addHole(HybridTime.max(covered, history.since().previous()), newest.next());
    }

    /// Empty if the table has lost its name since it was listed.
    private Optional<HybridTime> namedAt(TableEntry table) {
        return client.systemTable()
                .get(CatalogKeys.table(table.name()))
                .filter(row ->
                        TableEntryCodec.INSTANCE
                                .read(new WireReader(row.value()))
                                .id()
                                .equals(table.id()))
                .map(Row::version);
    }

    private Optional<LoggedTable.History> follow(
            TableEntry table, @Nullable LoggedTable before, boolean isFollowed) {
        boolean isNew = before == null;
        TableFollower follower = followers.get(table.id());
        if (follower != null && (follower.hasLostHistory() || !isFollowed)) {
            // What it has reached within this segment is not recorded.
            complete.addHole(last.complete(), newest.next());
            followers.remove(table.id());
            follower = null;
        }
        if (!isFollowed) return Optional.empty();
        if (follower == null) {
            if (!isNew) complete.addHole(last.complete(), newest.next());
            follower = TableFollower.scanning(table, isNew ? last.until() : newest);
            followers.put(table.id(), follower);
        }
        follower.obstacle()
                .ifPresent(why ->
                        obstacle =
                                Optional.of(
                                        "the log waits for table " + table.name() + ": " + why));
        follower.retryIfFailed();
        LoggedTable.History history = follower.history();
        if (history.start().isAfter(history.since())
                && !Optional.ofNullable(before)
                        .flatMap(LoggedTable::history)
                        .map(LoggedTable.History::start)
                        .equals(Optional.of(history.start())))
            complete.addHole(history.since().previous(), newest.next());
        return Optional.of(history);
    }
}
