package io.capstan.sql.table.write;

import io.capstan.core.Bytes;
import io.capstan.sql.cell.CellConstraints;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.layout.PartitionedKeys;
import io.capstan.sql.relation.RowLock;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.store.KvException;
import io.capstan.sql.table.available.AllReplicas;
import io.capstan.sql.table.available.AvailableWrites;
import io.capstan.sql.table.available.ParentMarks;
import io.capstan.sql.table.transaction.Database;
import io.capstan.sql.table.transaction.SqlTransaction;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The checks of foreign keys whose children are in available tables. [ParentMarks] says why a
/// child need not lock its parent. Where the key has no marks, [ConstraintSweep] completes its
/// action.
record AvailableChildren(WriteContext context) {
    private static final Duration REPLICA_DEADLINE = Duration.ofSeconds(1);

    private static Map<TableLink, List<KeyCheck>> byLink(Stream<KeyCheck> checks) {
        return checks.filter(check -> check.link().child().hasCells())
                .collect(
                        Collectors.groupingBy(
                                KeyCheck::link, LinkedHashMap::new, Collectors.toList()));
    }

    private static Map<Bytes, Bytes> entriesByPrefix(TableLink link, List<KeyCheck> checks) {
        Map<Bytes, Bytes> entries = new TreeMap<>();
        for (KeyCheck check : checks)
            link.childPrefix(check.key())
                    .ifPresent(prefix -> entries.put(prefix, link.parentEntry(check.key())));
        return entries;
    }

    /// Call it before the children of removed parents are read.
    void retire(Stream<KeyCheck> removals) {
        byLink(removals)
                .forEach((link, checks) -> {
                    if (CellConstraints.marksParents(link.child(), link.key(), link.parent()))
                        AvailableWrites.of(context.transaction())
                                .parents()
                                .retire(
                                        link.child(),
                                        link.key(),
                                        link.parent(),
                                        entriesByPrefix(link, checks));
                });
    }

    /// Does their part of the checks, and returns those that are left to do as for any table.
    List<KeyCheck> verify(List<KeyCheck> checks) {
        context.transaction().database().waitLimit().requireThread();
        retire(checks.stream().filter(check -> check.cause() != KeyCheck.Cause.CHILD_WRITTEN));
        Set<Bytes> open = new TreeSet<>();
        byLink(checks.stream().filter(check -> check.cause() == KeyCheck.Cause.CHILD_WRITTEN))
                .forEach((link, its) -> open.addAll(unproven(link, entriesByPrefix(link, its))));
        return checks.stream()
                .filter(check ->
                        !check.link().child().hasCells()
                                || check.cause() != KeyCheck.Cause.CHILD_WRITTEN
                                || open.contains(check.link().parentEntry(check.key())))
                .toList();
    }

    /// The entries of the parents that the nearest replicas do not vouch for.
    private List<Bytes> unproven(TableLink link, Map<Bytes, Bytes> byPrefix) {
        SqlTransaction transaction = context.transaction();
        TableDefinition parent = link.parent();
        List<Bytes> entries = List.copyOf(byPrefix.values());
        if (parent.hasCells()) {
            List<Bytes> missing =
                    missingEverywhere(
                            parent, absent(entries, transaction.rows(parent).getAll(entries)));
            AvailableWrites.of(transaction).noteParents(parent, byPrefix);
            return missing;
        }
        List<Bytes> marked =
                AvailableWrites.of(transaction)
                        .parents()
                        .marksOf(link.child(), link.key())
                        .markedAmong(byPrefix.keySet())
                        .stream()
                        .map(prefix -> Objects.requireNonNull(byPrefix.get(prefix)))
                        .toList();
        // The commit will need these exclusively, and two that shared them first would deadlock.
        if (!marked.isEmpty()) {
            var _ = transaction.rows(parent).lock(marked, RowLock.FOR_WRITE);
        }
        List<Bytes> open =
                !marked.isEmpty() || transaction.writesBesideAvailableRows()
                        ? entries
                        : absentAtReplica(link, entries);
        // A side's view may have a parent that will be held, or lack one that the majority has.
        if (!open.isEmpty() && transaction.database().isOnSide())
            throw new KvException(
                    KvException.Kind.UNAVAILABLE,
                    "this side has no majority, and its replicas cannot confirm the row of table \""
                            + parent.name()
                            + "\" that foreign key \""
                            + link.key().name()
                            + "\" refers to; write the row when the majority is back");
        return open;
    }

    /// The parent may not have arrived here yet.
    private List<Bytes> missingEverywhere(TableDefinition parent, List<Bytes> keys) {
        if (keys.isEmpty()) return keys;
        AvailableWrites.of(context.transaction()).readAllReplicas(parent);
        return absent(
                keys,
                AllReplicas.need(
                        "finding a referenced row that this node lacks",
                        parent,
                        () -> context.transaction().rows(parent).getAll(keys)));
    }

    /// Deletions from before the child's definition may have no marks, so the replica must have
    /// them all. Versions follow the clock.
    private List<Bytes> absentAtReplica(TableLink link, List<Bytes> entries) {
        Database database = context.transaction().database();
        String keyspace = link.parent().storage().keyspace().name();
        long oldestMillis =
                Math.max(
                        link.child().version() / 1_000,
                        database.unixMicros() / 1_000 - ParentMarks.MAX_STALENESS.toMillis());
        try {
            return absent(
                    entries,
                    database.replicasOfCluster()
                            .reads(REPLICA_DEADLINE)
                            .getEach(
                                    keyspace,
                                    entries.stream()
                                            .map(key -> PartitionedKeys.stored(keyspace, key))
                                            .toList(),
                                    oldestMillis));
        } catch (KvException failure) {
            if (failure.isOverload()) throw failure;
            return entries;
        }
    }

    private static List<Bytes> absent(List<Bytes> keys, List<@Nullable Bytes> values) {
        return IntStream.range(0, keys.size())
                .filter(i -> values.get(i) == null)
                .mapToObj(keys::get)
                .toList();
    }

    /// Refuses what would make a sweep remove rows that the user has meant to keep.
    static void requireKept(
            TableLink link, WritableTable table, RowChange change, WriteContext context) {
        if (context.isReplica()
                || !context.names().catalog().enforces(table.definition().oid(), link.key()))
            throw SqlException.unsupported(
                            "writing table \""
                                    + table.definition().name()
                                    + "\" while foreign key \""
                                    + link.key().name()
                                    + "\" of an available table is switched off")
                    .withHint(
                            "Make the key DEFERRABLE and use SET CONSTRAINTS, or drop it for the load.");
        if (link.parent().hasCells()
                && link.parent().oid() == table.definition().oid()
                && change.before() != null
                && change.after() != null
                && !link.isSameKey(
                        link.keyOfParent(change.before()), link.keyOfParent(change.after())))
            throw SqlException.unsupported(
                            "changing a key of available table \""
                                    + link.parent().name()
                                    + "\" that foreign key \""
                                    + link.key().name()
                                    + "\" refers to")
                    .withDetail("Children that other nodes insert meanwhile would be deleted.");
    }
}
