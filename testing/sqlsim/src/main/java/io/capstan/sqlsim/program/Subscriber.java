package io.capstan.sqlsim.program;

import io.capstan.core.Bytes;
import io.capstan.core.wire.WireReader;
import io.capstan.sim.invariant.ViolationCollector;
import io.capstan.sql.api.LogPosition;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;

/// The durable state of a reader of `pgoutput`: its copy of tables with the columns `id` and
/// `value`, and the transactions that it has applied. Like PostgreSQL, it checks a unique `value`
/// at each row. A row with the id `-N` must be inserted with a value in the column `tagN`.
final class Subscriber {
    /// A row's `id` and `value` are those of the old row for a deletion. A truncation has neither.
    ///
    /// @param tags the row's columns whose names begin with `tag`, as far as they have a value
    record Change(
            long position, char kind, String table, long id, String value, List<String> tags) {}

    private record Relation(String name, List<String> columns) {}

    /// Decodes the messages of one connection.
    static final class Decoder {
        private final Map<Integer, Relation> relations = new TreeMap<>();

        List<Change> decode(long position, Bytes message) {
            var in = new WireReader(message);
            char kind = (char) in.u8();
            return switch (kind) {
                case 'R' -> describe(in);
                case 'T' -> truncations(position, in);
                case 'I', 'U', 'D' -> List.of(change(position, kind, in));
                default -> List.of();
            };
        }

        private List<Change> describe(WireReader in) {
            int oid = in.i32();
            var _ = text(in);
            var relation = new Relation(text(in), new ArrayList<>());
            var _ = in.u8();
            for (int left = count(in); left > 0; left--) {
                var _ = in.u8();
                relation.columns().add(text(in));
                var _ = in.i64();
            }
            relations.put(oid, relation);
            return List.of();
        }

        private List<Change> truncations(long position, WireReader in) {
            int tables = in.i32();
            var _ = in.u8();
            List<Change> changes = new ArrayList<>();
            while (changes.size() < tables)
                changes.add(new Change(position, 'T', relation(in).name(), 0, "", List.of()));
            return changes;
        }

        private Change change(long position, char kind, WireReader in) {
            Relation relation = relation(in);
            Map<String, String> row = new TreeMap<>();
            while (in.remaining() > 0) {
                var _ = in.u8();
                var _ = count(in);
                for (String column : relation.columns())
                    row.put(column, in.u8() == 'n' ? "null" : in.raw(in.i32()).utf8());
            }
            return new Change(
                    position,
                    kind,
                    relation.name(),
                    Long.parseLong(Objects.requireNonNull(row.get("id"))),
                    Objects.requireNonNull(row.get("value")),
                    row.keySet().stream()
                            .filter(name -> name.startsWith("tag") && !"null".equals(row.get(name)))
                            .toList());
        }

        private Relation relation(WireReader in) {
            return Objects.requireNonNull(
                    relations.get(in.i32()), "a change has come before its table");
        }

        private static int count(WireReader in) {
            return in.u8() << Byte.SIZE | in.u8();
        }

        private static String text(WireReader in) {
            var text = new StringBuilder();
            for (int letter = in.u8(); letter != 0; letter = in.u8()) text.append((char) letter);
            return text.toString();
        }
    }

    final String slot;
    final SortedMap<String, SortedMap<Long, String>> tables;

    private final SqlRun run;

    /// By the position of their end.
    private final NavigableMap<Long, List<Change>> applied = new TreeMap<>();

    private long position;

    Subscriber(
            SqlRun run,
            String slot,
            long position,
            SortedMap<String, SortedMap<Long, String>> tables) {
        this.run = run;
        this.slot = slot;
        this.position = position;
        this.tables = tables;
    }

    long position() {
        return position;
    }

    boolean hasInserted(long id) {
        return applied.values().stream()
                .flatMap(List::stream)
                .anyMatch(change -> change.kind() == 'I' && change.id() == id);
    }

    /// A connection has come from `from` to `to`, and has brought these changes, which end there.
    /// Returns whether the subscriber had them already.
    boolean receive(long from, long to, List<Change> changes) {
        boolean isRepeated = to <= position;
        List<Change> known =
                applied.subMap(from, false, to, true).values().stream()
                        .flatMap(List::stream)
                        .toList();
        if (from > position || !known.equals(isRepeated ? changes : List.of()))
            run.report(
                    ViolationCollector.FEED,
                    "from "
                            + LogPosition.text(from)
                            + " to "
                            + LogPosition.text(to)
                            + " a stream has "
                            + changes
                            + ", but the subscriber is at "
                            + LogPosition.text(position)
                            + " and got "
                            + known);
        if (isRepeated) return true;
        changes.forEach(this::apply);
        if (!changes.isEmpty()) applied.put(to, changes);
        position = to;
        return false;
    }

    private void apply(Change change) {
        SortedMap<Long, String> rows = Objects.requireNonNull(tables.get(change.table()));
        if (change.kind() == 'T') {
            rows.clear();
            return;
        }
        if (change.kind() == 'I'
                && change.id() < 0
                && !change.tags().contains("tag" + -change.id()))
            run.report(
                    ViolationCollector.FEED,
                    change + " lacks the column with which it was written");
        String before =
                change.kind() == 'D'
                        ? rows.remove(change.id())
                        : rows.put(change.id(), change.value());
        if ((before == null) != (change.kind() == 'I')
                || (change.kind() != 'D'
                        && Collections.frequency(rows.values(), change.value()) > 1))
            run.report(
                    ViolationCollector.FEED,
                    "a subscriber cannot apply " + change + ", which gives " + rows);
    }
}
