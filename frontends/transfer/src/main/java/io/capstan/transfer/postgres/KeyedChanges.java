package io.capstan.transfer.postgres;

import static io.capstan.transfer.postgres.SqlText.commas;

import io.capstan.transfer.postgres.WalMessage.Tuple;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.StringJoiner;
import java.util.stream.Gatherers;
import org.jspecify.annotations.Nullable;

/// The pending changes of a table whose rows have a key.
final class KeyedChanges implements PendingChanges {
    /// The rows whose unchanged values are read back at once.
    private static final int MAX_INCOMPLETE_ROWS = 64;

    private static final int KEYS_PER_DELETE = 1000;

    private record Key(List<@Nullable String> values) {}

    /// @param storedKey where the target has the unchanged values of `row`
    private record Version(Tuple row, Key storedKey) {}

    private final SourceTable table;
    private final List<Key> deleted = new ArrayList<>();
    private final Map<Key, Version> inserted = new LinkedHashMap<>();
    private final Set<Key> incomplete = new HashSet<>();

    KeyedChanges(SourceTable table) {
        this.table = table;
    }

    @Override
    public void insert(Tuple row) {
        Key key = keyOf(row);
        inserted.put(key, new Version(row, key));
    }

    @Override
    public void update(Tuple before, Tuple after) {
        Version earlier = remove(before);
        after.fillFrom(before.values());
        after.fillFrom(earlier.row().values());
        if (!after.unchanged().isEmpty()) incomplete.add(earlier.storedKey());
        inserted.put(keyOf(after), new Version(after, earlier.storedKey()));
    }

    @Override
    public void delete(Tuple before) {
        var _ = remove(before);
    }

    private Version remove(Tuple before) {
        Key key = keyOf(before);
        Version pending = inserted.remove(key);
        if (pending != null) return pending;
        deleted.add(key);
        return new Version(before, key);
    }

    private Key keyOf(Tuple row) {
        return new Key(row.select(table.key()).complete());
    }

    @Override
    public boolean isFull() {
        return incomplete.size() >= MAX_INCOMPLETE_ROWS;
    }

    @Override
    public void write(Session target) {
        if (incomplete.isEmpty()) {
            replaceRows(target);
            return;
        }
        try (var completed = new SpooledRows()) {
            readUnchangedValues(target, completed);
            replaceRows(target);
            completed.insert(target, table);
        }
    }

    private void replaceRows(Session target) {
        for (List<Key> keys :
                deleted.stream().gather(Gatherers.windowFixed(KEYS_PER_DELETE)).toList())
            if (target.execute(
                            "DELETE FROM ONLY "
                                    + table.sqlName()
                                    + " stored"
                                    + matching(keys, " USING"))
                    != keys.size()) throw PendingChanges.missingRow();
        List<List<@Nullable String>> rows = new ArrayList<>();
        for (Version version : inserted.values()) rows.add(version.row().complete());
        RowWriter.insert(target, table, rows);
    }

    /// Moves the incomplete rows to `completed` one by one, since each can have 128 MiB.
    private void readUnchangedValues(Session target, SpooledRows completed) {
        Map<Key, Key> byStoredKey = new HashMap<>();
        inserted.forEach((key, version) -> {
            if (!version.row().unchanged().isEmpty()) byStoredKey.put(version.storedKey(), key);
        });
        target.copyOut(
                table.select(table.columns()) + matching(incomplete, ","),
                line -> {
                    List<@Nullable String> stored = SqlText.copyFields(line);
                    Key key = byStoredKey.remove(keyOf(new Tuple(stored, new BitSet())));
                    if (key == null) return;
                    Tuple row = Objects.requireNonNull(inserted.remove(key)).row();
                    row.fillFrom(stored);
                    completed.add(SqlText.copyLine(row.complete()));
                });
    }

    /// The rest of a statement that finds these rows. Keys of several columns are joined, because
    /// `IN` would look up every combination of their values.
    private String matching(Collection<Key> keys, String joinWord) {
        List<SourceTable.Column> columns = table.key().stream().map(table.columns()::get).toList();
        SourceTable.Column first = columns.getFirst();
        // The cast is for a composite type, which a lone literal does not get by itself.
        if (columns.size() == 1)
            return " WHERE %s IN (%s)"
                    .formatted(
                            first.sqlName(),
                            commas(
                                    keys,
                                    key ->
                                            SqlText.tuple(key.values())
                                                    + (keys.size() == 1
                                                            ? "::" + first.type()
                                                            : "")));
        String values = commas(keys, key -> SqlText.tuple(key.values()));
        var condition = new StringJoiner(" AND ");
        for (int i = 0; i < columns.size(); i++)
            condition.add(
                    "stored.%s = wanted.column%s::%s"
                            .formatted(columns.get(i).sqlName(), i + 1, columns.get(i).type()));
        return joinWord + " (VALUES " + values + ") wanted WHERE " + condition;
    }
}
