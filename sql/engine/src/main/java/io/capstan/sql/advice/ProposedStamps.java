package io.capstan.sql.advice;

import io.capstan.sql.advice.ColumnUses.Value;
import io.capstan.sql.cell.NodeNeed;
import io.capstan.sql.ddl.Finding;
import io.capstan.sql.schema.OnPartition;
import io.capstan.sql.schema.TableColumn;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.type.SqlType;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// The columns that recorded updates seem to set to the present time. Two sides' tentative commits
/// conflict in such a column unless the database declares it a stamp.
///
/// An ORM sends the time as a parameter, and the record has no values. So the column's name decides
/// then, and the row says so: only the user declares a stamp.
public final class ProposedStamps {

    private static final Pattern OF_A_CHANGE =
            Pattern.compile(
                    "(?i).*(updat|modif|touch|access|heartbeat).*|(.*_)?(last.*|changed.*|mtime|write_date)");

    /// Tells `updated_unix` from `updated_by`.
    private static final Pattern OF_A_TIME =
            Pattern.compile(
                    "(?i).*(unix|_at|_on|time|stamp|_ts|date|epoch|millis|_ms|updated|modified|login|seen|used)");

    /// Setting such a column to the present time ends something, so the earlier value must stay.
    private static final Pattern OF_AN_END =
            Pattern.compile("(?i).*(expir|valid|until|revok|deadline|delet|end(s|ed)?_).*");

    private final SortedMap<String, String> reasons = new TreeMap<>();

    /// A stamp's name counts in all tables, and the later of two values must not pass a guard.
    private final Set<String> guards = new TreeSet<>();

    public void add(TableDefinition table, List<RecordedUse> recorded) {
        for (RecordedUse statement : recorded)
            statement
                    .uses()
                    .writesTo(table)
                    .forEach(write -> {
                        MergeRisks.guards(write, table)
                                .forEach(column -> guards.add(table.column(column).name()));
                        write.assigned()
                                .forEach((number, value) ->
                                        add(table.column(number), value, statement.text()));
                    });
    }

    private void add(TableColumn column, Value value, String statement) {
        String name = column.name();
        SqlType type = column.type().base();
        boolean isTime = type.category() == 'D';
        // The setting's list has no quotes.
        if (!(isTime || type.category() == 'N') || name.contains(",")) return;
        if (OF_AN_END.matcher(name).matches()) return;
        if (value == Value.PRESENT_TIME)
            reasons.putIfAbsent(name, "it gets the present time in: " + statement);
        else if (value == Value.GIVEN
                && OF_A_CHANGE.matcher(name).matches()
                && (isTime || OF_A_TIME.matcher(name).matches()))
            reasons.putIfAbsent(name, "by its name it gets the present time in: " + statement);
    }

    /// A row for each new stamp, and one with the command. That keeps the `present` ones.
    public List<Finding> findings(String alterDatabase, List<String> present) {
        reasons.keySet().removeIf(name -> guards.contains(name) || present.contains(name));
        if (reasons.isEmpty()) return List.of();
        List<Finding> all = new ArrayList<>();
        reasons.forEach((name, reason) ->
                all.add(new Finding(Finding.Kind.OPTION, name, "may be a stamp: " + reason, "")));
        String names =
                String.join(
                        ", ", Stream.concat(present.stream(), reasons.keySet().stream()).toList());
        all.add(
                new Finding(
                        Finding.Kind.RECOMMENDATION,
                        OnPartition.STAMPS_SETTING,
                        "stamps: "
                                + String.join(", ", reasons.keySet())
                                + "; without them, two sides' updates of one row conflict",
                        NodeNeed.withCommand(
                                "check that these columns, in all tables, only say when a row was changed or used, since the earlier of two values is lost",
                                alterDatabase
                                        + OnPartition.STAMPS_SETTING
                                        + " = '"
                                        + names.replace("'", "''")
                                        + "'")));
        return List.copyOf(all);
    }
}
