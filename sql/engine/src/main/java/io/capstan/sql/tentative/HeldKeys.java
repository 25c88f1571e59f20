package io.capstan.sql.tentative;

import io.capstan.core.Bytes;
import io.capstan.core.shard.KeyHash;
import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.schema.WriteOperation;
import io.capstan.sql.tentative.TentativeTransaction.Cell;
import io.capstan.sql.tentative.TentativeTransaction.ChangedRow;
import io.capstan.sql.tentative.TentativeTransaction.Step;
import io.capstan.sql.type.UnreadValue;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// What the held transactions of one cut have written and generated, so that the replay finds the
/// later ones that depend on them.
public final class HeldKeys {
    private record KeyedRow(long id, ChangedRow row) {}

    private final Map<Long, SortedSet<Long>> writers = new TreeMap<>();
    private final Map<Long, SortedSet<Long>> claimers = new TreeMap<>();
    private final Map<Long, List<KeyedRow>> updates = new TreeMap<>();
    private final Map<String, Long> generators = new TreeMap<>();

    /// By the hash of each of their keys, the rows that have got new keys.
    private final Map<Long, List<KeyedRow>> keyed = new TreeMap<>();

    private final SortedSet<Long> all = new TreeSet<>();

    public void add(long id, TentativeTransaction held) {
        all.add(id);
        for (long key : held.writtenKeys())
            writers.computeIfAbsent(key, _ -> new TreeSet<>()).add(id);
        for (long key : held.claimedKeys())
            claimers.computeIfAbsent(key, _ -> new TreeSet<>()).add(id);
        for (ChangedRow row : held.changes()) {
            if (row.operation() == WriteOperation.UPDATE) addChanger(id, row);
            if (!row.newKeys().isEmpty()) addKeyed(new KeyedRow(id, row));
        }
        for (String key : held.generatedKeys()) generators.put(key, id);
    }

    /// Those whose rows or index entries the steps have met.
    SortedSet<Long> readBy(List<Step> steps) {
        SortedSet<Long> ids = new TreeSet<>();
        for (Step step : steps)
            for (long key : step.readKeys())
                ids.addAll(
                        key == StatementTrace.ANY_KEY
                                ? all
                                : writers.getOrDefault(key, Collections.emptySortedSet()));
        return ids;
    }

    /// Whether the step has met something of theirs that has not taken effect. A row that they have
    /// only updated does not count if it has their values all the same, as when both sides have
    /// closed one ticket.
    boolean hasMisled(Step step, PresentRows present) {
        for (long key : step.readKeys()) {
            if (key == StatementTrace.ANY_KEY && !all.isEmpty()) return true;
            if (!writers.containsKey(key)) continue;
            List<KeyedRow> rows = updates.get(key);
            if (rows == null || claimers.containsKey(key)) return true;
            Map<Integer, String> values = present.values(rows.getFirst().row());
            for (KeyedRow each : rows)
                for (Cell cell : each.row().cells())
                    if (cell.isReliedOn()
                            && !Objects.equals(cell.after(), values.get(cell.number())))
                        return true;
        }
        return false;
    }

    private void addKeyed(KeyedRow made) {
        Stream.concat(Stream.of(made.row().key()), made.row().newKeys().stream())
                .distinct()
                .forEach(key ->
                        keyed.computeIfAbsent(KeyHash.of(key), _ -> new ArrayList<>()).add(made));
    }

    /// Those of which the step has met a row whose key another row has now. That row stands in for
    /// theirs, so an equal answer proves nothing.
    SortedSet<Long> supplanted(Step step, PresentRows present) {
        SortedSet<Long> ids = new TreeSet<>();
        Set<Long> keys =
                step.readKeys().contains(StatementTrace.ANY_KEY) ? keyed.keySet() : step.readKeys();
        for (long key : keys)
            for (KeyedRow made : keyed.getOrDefault(key, List.of()))
                if (!ids.contains(made.id()) && present.isKeyTaken(made.row())) ids.add(made.id());
        return ids;
    }

    /// A later value was made from theirs. Say the side wrote 100, 90, 80, and the first write is
    /// held because the majority wrote 90 too. Then the second must not count. Nor must a counter
    /// that began from a value that they assigned.
    SortedSet<Long> replacedBy(List<ChangedRow> changes) {
        SortedSet<Long> ids = new TreeSet<>();
        for (ChangedRow row : changes)
            for (Cell cell : row.cells())
                if (cell.kind() == Cell.Kind.PLAIN && cell.isReplaced())
                    ids.addAll(changers(row.key(), cell.column()));
                else if (cell.kind() == Cell.Kind.COUNTER)
                    ids.addAll(
                            changers(
                                    row.key(),
                                    theirs ->
                                            theirs.kind() == Cell.Kind.PLAIN
                                                    && cell.follows(theirs)));
        return ids;
    }

    /// Those that have updated this column, unless it is a stamp.
    SortedSet<Long> changers(Bytes row, String column) {
        return changers(
                row, theirs -> theirs.kind() != Cell.Kind.STAMP && theirs.column().equals(column));
    }

    private SortedSet<Long> changers(Bytes row, Predicate<Cell> counts) {
        SortedSet<Long> ids = new TreeSet<>();
        for (KeyedRow each : updates.getOrDefault(KeyHash.of(row), List.of()))
            if (each.row().cells().stream().filter(Cell::isChanged).anyMatch(counts))
                ids.add(each.id());
        return ids;
    }

    /// Those whose change of a counter the step has read, and the record then takes back. Its
    /// client may have spent what they added.
    SortedSet<Long> spentBy(TentativeTransaction record, Step step) {
        SortedSet<Long> ids = new TreeSet<>();
        for (ChangedRow row : record.changes())
            if (step.readKeys().contains(KeyHash.of(row.key())))
                for (Cell cell : row.cells())
                    if (cell.isRelative())
                        ids.addAll(
                                changers(row.key(), theirs -> ChangedRows.takesBack(cell, theirs)));
        return ids;
    }

    /// Whether the steps have met anything that they wrote, even a counter.
    boolean isMetBy(List<Step> steps) {
        return !readBy(steps).isEmpty()
                || steps.stream()
                        .flatMap(step -> step.readKeys().stream())
                        .anyMatch(updates::containsKey);
    }

    private void addChanger(long id, ChangedRow row) {
        updates.computeIfAbsent(KeyHash.of(row.key()), _ -> new ArrayList<>())
                .add(new KeyedRow(id, row));
    }

    /// The majority may have given such a key to another row. A statement would then meet that row,
    /// and answer just as on its side.
    SortedSet<Long> lockedBy(TentativeTransaction record) {
        SortedSet<Long> ids = new TreeSet<>();
        for (long key : record.lockedKeys())
            ids.addAll(claimers.getOrDefault(key, Collections.emptySortedSet()));
        return ids;
    }

    /// Without a foreign key, nothing else would keep out a row that refers to a held one.
    Optional<Hold> referredToBy(TentativeTransaction record) {
        if (generators.isEmpty()) return Optional.empty();
        SortedSet<Long> ids = new TreeSet<>();
        String detail = "";
        List<String> sent = hasShortenedValue(record) ? sentKeys(record) : List.of();
        for (ChangedRow row : record.changes())
            for (Cell cell : row.cells()) {
                String value = cell.after();
                if (value == null || !cell.isChanged()) continue;
                List<String> keys = new ArrayList<>(List.of(ValueText.unquoted(value)));
                ValueText.keysIn(value).forEach(keys::add);
                if (ValueText.isShortened(value)) keys.addAll(sent);
                for (String key : keys) {
                    Long id = generators.get(key);
                    if (id == null) continue;
                    if (ids.isEmpty())
                        detail =
                                SqlErrors.format(
                                        "it writes %s=%s into %s, and held transaction %s generated %s",
                                        cell.column(), value, row.describe(), id, key);
                    ids.add(id);
                }
            }
        return ids.isEmpty()
                ? Optional.empty()
                : Optional.of(new Hold(Hold.Cause.KEY, detail, ids));
    }

    private static boolean hasShortenedValue(TentativeTransaction record) {
        return record.changes().stream()
                .flatMap(row -> row.cells().stream())
                .anyMatch(cell -> cell.after() != null && ValueText.isShortened(cell.after()));
    }

    /// The generated keys in its statements and their parameters. A record has only the beginning
    /// of a long value, but these are whole.
    private List<String> sentKeys(TentativeTransaction record) {
        List<String> texts = new ArrayList<>();
        for (Step step : record.steps()) {
            if (!step.answer().isStrict()) continue;
            texts.add(step.request().text());
            for (UnreadValue parameter : step.request().parameters())
                if (parameter.bytes() != null)
                    texts.add(new String(parameter.bytes().toArray(), StandardCharsets.ISO_8859_1));
        }
        return texts.stream()
                .flatMap(ValueText::keysIn)
                .filter(generators::containsKey)
                .distinct()
                .toList();
    }
}
