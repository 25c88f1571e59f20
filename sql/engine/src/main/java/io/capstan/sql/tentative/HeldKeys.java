package io.capstan.sql.tentative;

import io.capstan.core.Bytes;
import io.capstan.core.wire.WireWriter;
import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.schema.WriteOperation;
import io.capstan.sql.tentative.TentativeTransaction.Assignment;
import io.capstan.sql.tentative.TentativeTransaction.Cell;
import io.capstan.sql.tentative.TentativeTransaction.ChangedRow;
import io.capstan.sql.tentative.TentativeTransaction.Step;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/// What the held transactions of one cut have written and generated, so that the replay finds the
/// later ones that depend on them.
public final class HeldKeys {
    private final Map<Long, SortedSet<Long>> writers = new TreeMap<>();
    private final Map<String, Long> generators = new TreeMap<>();
    private final Map<Bytes, SortedSet<Long>> changers = new TreeMap<>();
    private final SortedSet<Long> all = new TreeSet<>();

    public void add(long id, TentativeTransaction held) {
        all.add(id);
        for (long key : held.writtenKeys())
            writers.computeIfAbsent(key, _ -> new TreeSet<>()).add(id);
        for (ChangedRow row : held.changes())
            if (row.operation() == WriteOperation.UPDATE) addChanger(id, row);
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

    /// A later value was made from theirs. Say the side wrote 100, 90, 80, and the first write is
    /// held because the majority wrote 90 too. Then the second must not count.
    SortedSet<Long> replacedBy(Step step) {
        SortedSet<Long> ids = new TreeSet<>();
        for (Assignment assignment : step.assignments())
            for (String column : assignment.replaced().keySet())
                ids.addAll(
                        changers.getOrDefault(
                                cell(assignment.row(), column), Collections.emptySortedSet()));
        return ids;
    }

    private static Bytes cell(Bytes row, String column) {
        return new WireWriter().text(column).raw(row).take();
    }

    private void addChanger(long id, ChangedRow row) {

        for (Cell cell : row.cells())
            if (!cell.isStamp())
                changers.computeIfAbsent(cell(row.key(), cell.column()), _ -> new TreeSet<>())
                        .add(id);
    }

    /// Without a foreign key, nothing else would keep out a row that refers to a held one.
    Optional<Hold> referredToBy(TentativeTransaction record) {
        SortedSet<Long> ids = new TreeSet<>();
        String detail = "";
        for (ChangedRow row : record.changes())
            for (Cell cell : row.cells()) {
                Long id = generators.get(cell.after());
                if (id == null) continue;
                if (ids.isEmpty())
                    detail =
                            SqlErrors.format(
                                    "it writes %s=%s into %s, and held transaction %s generated that value",
                                    cell.column(), cell.after(), row.describe(), id);
                ids.add(id);
            }
        return ids.isEmpty()
                ? Optional.empty()
                : Optional.of(new Hold(Hold.Cause.KEY, detail, ids));
    }
}
