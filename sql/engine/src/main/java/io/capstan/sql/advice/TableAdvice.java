package io.capstan.sql.advice;

import io.capstan.sql.advice.ColumnUses.Action;
import io.capstan.sql.advice.ColumnUses.Write;
import io.capstan.sql.advice.MergeRisks.Risk;
import io.capstan.sql.cell.CellConstraints;
import io.capstan.sql.ddl.Finding;
import io.capstan.sql.ddl.ProposedChange;
import io.capstan.sql.schema.IndexDefinition;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.schema.UpdateRule;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The change of one table, with the option `updates` that its statements call for, and whether
/// they allow it.
public final class TableAdvice {
    /// The kind of table that suits the statements.
    public enum Choice {
        AVAILABLE,
        UNKNOWN,
        CONSISTENT;

        /// The text of a recommendation begins with the choice.
        public String because(String reason) {
            return name().toLowerCase(Locale.ROOT) + ": " + reason;
        }
    }

    /// A choice with its reason.
    public record Verdict(Choice choice, String reason) {}

    private final ProposedChange change;
    private final List<RecordedUse> recorded;
    private final List<Finding> findings = new ArrayList<>();
    private @Nullable String whyKept;

    /// Of the statements in `truncated` only the beginning is known.
    public TableAdvice(
            ProposedChange asked,
            SqlCatalog catalog,
            List<RecordedUse> all,
            List<String> truncated,
            boolean mayChooseUpdates) {
        recorded =
                all.stream().filter(each -> each.uses().includeTable(asked.table().oid())).toList();
        Optional<UpdateChoice> updates =
                mayChooseUpdates && leavesUpdatesOpen(asked)
                        ? UpdateChoice.of(asked.table(), recorded, truncated)
                        : Optional.empty();
        // An available table keeps a rule that is safer than the record calls for.
        updates =
                updates.filter(choice ->
                        choice.rule() == UpdateRule.CHANGED || !asked.before().hasCells());
        change = updates.map(choice -> asked.with(choice.option())).orElse(asked);
        updates.ifPresent(choice -> findings.add(choice.asFinding()));

        List<Risk> risks = new ArrayList<>(MergeRisks.of(table(), catalog, recorded));
        if (merges()) risks.addAll(UpdateChoice.risks(table(), recorded));
        risks.forEach(risk -> findings.add(risk.finding()));
        long breaking =
                risks.stream()
                        .filter(Risk::breaks)
                        .map(risk -> risk.finding().object())
                        .distinct()
                        .count();
        if (breaking > 0) whyKept = "recorded statements that merging would break: " + breaking;
    }

    private static boolean leavesUpdatesOpen(ProposedChange asked) {
        return asked.table().hasCells() && UpdateRule.in(asked.options()) == UpdateRule.EARLIER;
    }

    public ProposedChange change() {
        return change;
    }

    /// As it would be.
    public TableDefinition table() {
        return change.table();
    }

    public List<RecordedUse> recorded() {
        return recorded;
    }

    /// The statements at risk, and the one that has decided `updates`.
    public List<Finding> findings() {
        return findings;
    }

    /// Whether concurrent writes would all succeed.
    public boolean merges() {
        return !table().storage().keyspace().conditional();
    }

    /// Whether the advised command leaves the table out.
    public boolean isKept() {
        return whyKept != null;
    }

    public void keep(Finding obstacle) {
        if (whyKept == null) whyKept = obstacle.text();
    }

    /// `isolating` begins transactions whose writes only a table with isolation takes.
    public void keepIfWrittenAfter(String isolating) {
        if (whyKept == null
                && change.before().storage().keyspace().transactional()
                && !table().storage().keyspace().transactional()
                && recorded.stream()
                        .anyMatch(each -> each.uses().writesTo(table()).findAny().isPresent()))
            whyKept =
                    "its writes would be refused in the transactions of the recorded statement: "
                            + isolating;
    }

    /// `unchecked` statements name the table, but could not be judged.
    public Verdict verdict(long unchecked) {
        if (whyKept != null) return new Verdict(Choice.CONSISTENT, whyKept);
        List<IndexDefinition> keys = CellConstraints.of(table()).uniqueKeys();
        List<Action> actions =
                recorded.stream()
                        .flatMap(each -> each.uses().writesTo(table()))
                        .map(Write::action)
                        .distinct()
                        .toList();
        if (!keys.isEmpty() && !actions.equals(List.of(Action.UPDATE)))
            return new Verdict(
                    Choice.CONSISTENT,
                    "its inserts and deletions would still need a majority, because of unique key "
                            + keys.stream()
                                    .map(IndexDefinition::name)
                                    .collect(Collectors.joining(", ")));
        if (unchecked > 0)
            return new Verdict(
                    Choice.UNKNOWN, "recorded statements that could not be checked: " + unchecked);
        return actions.isEmpty()
                ? new Verdict(Choice.UNKNOWN, "no recorded statement writes it")
                : new Verdict(Choice.AVAILABLE, "merging breaks none of its recorded statements");
    }
}
