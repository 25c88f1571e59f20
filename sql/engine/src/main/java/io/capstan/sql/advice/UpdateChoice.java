package io.capstan.sql.advice;

import io.capstan.sql.advice.ColumnUses.Action;
import io.capstan.sql.advice.ColumnUses.Value;
import io.capstan.sql.advice.MergeRisks.Risk;
import io.capstan.sql.ddl.Finding;
import io.capstan.sql.schema.ColumnDefault;
import io.capstan.sql.schema.IndexDefinition;
import io.capstan.sql.schema.TableColumn;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.schema.UpdateRule;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;

/// The value of the option `updates` that suits the recorded statements of a table.
///
/// The record does not show which values differ from the row. So an UPDATE that sends most of a row
/// is taken for an ORM's, which also sends what it has only loaded.
///
/// @param statement the UPDATE that has decided
public record UpdateChoice(UpdateRule rule, String statement, String reason) {
    /// So many columns are seldom changed at once, however wide the table is.
    private static final int MANY_COLUMNS = 5;

    private static final String UNDOES =
            ", so values that it sends back unchanged would undo concurrent changes";

    /// Empty if no UPDATE was recorded. Of those in `truncated` only the beginning is known.
    public static Optional<UpdateChoice> of(
            TableDefinition table, List<RecordedUse> recorded, List<String> truncated) {
        Optional<UpdateChoice> widest =
                recorded.stream()
                        .filter(statement -> sentColumns(statement, table, Action.UPDATE) >= 0)
                        .max(
                                Comparator.comparingLong(
                                        statement -> sentColumns(statement, table, Action.UPDATE)))
                        .map(statement -> by(statement, table));
        if (widest.filter(choice -> choice.rule == UpdateRule.CHANGED).isPresent()) return widest;
        Pattern update =
                Pattern.compile(
                        "(?i)\\bupdate\\s+(\\S+\\.)?\"?" + Pattern.quote(table.name()) + "\"?\\s");
        return truncated.stream()
                .filter(text -> update.matcher(text).find())
                .findFirst()
                .map(text ->
                        new UpdateChoice(
                                UpdateRule.CHANGED,
                                text,
                                "it is as long as one with all columns of "
                                        + table.name()
                                        + UNDOES))
                .or(() -> widest);
    }

    private static UpdateChoice by(RecordedUse statement, TableDefinition table) {
        long sent = sentColumns(statement, table, Action.UPDATE);
        String sends =
                "sends "
                        + sent
                        + " of the "
                        + assignable(table).size()
                        + " columns of "
                        + table.name()
                        + " besides the key";
        return isMostOfARow(sent, table)
                ? new UpdateChoice(UpdateRule.CHANGED, statement.text(), "it " + sends + UNDOES)
                : new UpdateChoice(
                        UpdateRule.ASSIGNED,
                        statement.text(),
                        "it is the widest UPDATE, and " + sends);
    }

    /// The statements that write back most of a row under the table's rule.
    public static List<Risk> risks(TableDefinition table, List<RecordedUse> recorded) {
        List<Risk> risks = new ArrayList<>();
        boolean writesAll = !table.hasCells() || UpdateRule.of(table) == UpdateRule.ASSIGNED;
        for (RecordedUse statement : recorded) {
            if (writesAll && isMostOfARow(sentColumns(statement, table, Action.UPDATE), table))
                risks.add(
                        undoing(
                                statement,
                                table,
                                true,
                                "let rows merge by column, with updates = 'changed'"));
            if (isMostOfARow(sentColumns(statement, table, Action.UPSERT), table))
                risks.add(
                        undoing(
                                statement,
                                table,
                                false,
                                "let it assign only what has changed; the option updates does not concern an upsert"));
        }
        return risks;
    }

    private static Risk undoing(
            RecordedUse statement, TableDefinition table, boolean breaks, String remedy) {
        return new Risk(
                new Finding(
                        Finding.Kind.STATEMENT,
                        statement.text(),
                        "can undo a concurrent change: it writes most columns of "
                                + table.name()
                                + ", also unchanged ones",
                        remedy),
                breaks);
    }

    private static boolean isMostOfARow(long sent, TableDefinition table) {
        return sent >= MANY_COLUMNS || (sent >= 2 && 2 * sent > assignable(table).size());
    }

    /// -1 if the statement has no such write.
    private static long sentColumns(RecordedUse statement, TableDefinition table, Action action) {
        return statement
                .uses()
                .writesTo(table)
                .filter(write -> write.action() == action)
                .mapToLong(write ->
                        assignable(table).stream()
                                .filter(column -> write.assigned().get(column) == Value.GIVEN)
                                .count())
                .max()
                .orElse(-1);
    }

    private static List<Integer> assignable(TableDefinition table) {
        List<Integer> key = table.primaryKey().map(IndexDefinition::columns).orElse(List.of());
        return table.columns().stream()
                .filter(column -> !(column.defaultValue() instanceof ColumnDefault.Generated))
                .map(TableColumn::number)
                .filter(number -> !key.contains(number))
                .toList();
    }

    /// As `name=value`.
    public String option() {
        return UpdateRule.OPTION + "=" + value();
    }

    public Finding asFinding() {
        return new Finding(
                Finding.Kind.OPTION,
                statement,
                UpdateRule.OPTION + " = '" + value() + "': " + reason,
                rule == UpdateRule.CHANGED
                        ? "keep updates = 'changed', although two updates can then leave a row that neither wrote"
                        : "name the other value if the application sends values that it has only loaded");
    }

    private String value() {
        return rule.name().toLowerCase(Locale.ROOT);
    }
}
