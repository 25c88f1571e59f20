package io.capstan.sql.session;

import io.capstan.core.consistency.LevelChoice;
import io.capstan.sql.activity.StatementTotals;
import io.capstan.sql.binder.StatementBinder;
import io.capstan.sql.cell.NodeNeed;
import io.capstan.sql.cell.TableWrite;
import io.capstan.sql.ddl.Finding;
import io.capstan.sql.dml.DmlPlan;
import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.parser.Parser;
import io.capstan.sql.parser.StatementText;
import io.capstan.sql.schema.MergedColumns;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.syntax.Command;
import io.capstan.sql.syntax.Ddl;
import io.capstan.sql.syntax.Dml;
import io.capstan.sql.syntax.Query;
import io.capstan.sql.syntax.Statement;
import io.capstan.sql.syntax.TransactionControl;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Judges the statements of `pg_stat_statements` that use a table, as it would be after a change.
final class RecordedStatements {
    /// Where the record has replaced the text of a typed literal.
    private static final Pattern TYPED_PARAMETER =
            Pattern.compile(
                    "(?i)\\b(interval|date|time|timestamp|timestamptz|uuid|jsonb) (\\$\\d+)");

    private final SessionContext context;
    private final StatementNeeds.Tables tables;
    private final TableDefinition table;
    private final List<Finding> findings = new ArrayList<>();
    private int judged;
    private int unchecked;

    RecordedStatements(
            SessionContext context, StatementNeeds.Tables tables, TableDefinition table) {
        this.context = context;
        this.tables = tables;
        this.table = table;
    }

    /// The most frequent statements come first, and a summary last.
    List<Finding> judge() {
        List<String> absent = new ArrayList<>();
        List<StatementTotals> all =
                context
                        .directory()
                        .statements()
                        .totals(context.deadline(), absent::add)
                        .statements()
                        .stream()
                        .filter(each -> each.key().database().equals(context.database().name()))
                        .toList();
        List<StatementTotals> visible =
                all.stream()
                        .filter(each -> context.access().seesActivityOf(each.key().user()))
                        .sorted(Comparator.comparingLong(StatementTotals::calls).reversed())
                        .toList();
        visible.stream().map(StatementTotals::query).distinct().forEach(this::judge);
        int hidden = all.size() - visible.size();
        findings.add(
                new Finding(
                        Finding.Kind.SUMMARY,
                        "pg_stat_statements",
                        SqlErrors.format(
                                "statements recorded by all nodes%s: %s use the table, %s could not be checked, %s are hidden from you",
                                absent.isEmpty()
                                        ? ""
                                        : " that answer (" + String.join("; ", absent) + ")",
                                judged,
                                unchecked,
                                hidden),
                        hidden == 0 ? "" : "ask as a member of pg_read_all_stats"));
        return findings;
    }

    private void judge(String text) {
        context.deadline().check();
        if (text.length() >= MeasuredStatement.MAX_KEPT_CHARACTERS - 1) {
            skip(text, "only its beginning was recorded");
            return;
        }
        try {
            List<StatementText> parts = new ArrayList<>();
            for (Statement statement :
                    Parser.parse(
                            TYPED_PARAMETER.matcher(text).replaceAll("$2::$1"),
                            _ -> {},
                            parts::add))
                judge(text, statement, LevelHint.parse(parts.getFirst().hints()));
        } catch (SqlException error) {
            if (error.state() == SqlState.QUERY_CANCELED) throw error;
            skip(text, "it cannot be planned here: " + error.getMessage());
        }
    }

    private void judge(String text, Statement statement, @Nullable LevelChoice level) {
        switch (statement) {
            case Query _, Dml _ -> {
                RowPlan plan =
                        context.withoutEvaluation(() ->
                                new RowPlan(
                                        statement,
                                        new StatementBinder(
                                                context.names(),
                                                List.of(),
                                                DmlPlan.binder(context)),
                                        context));
                var needs = new StatementNeeds(context, tables, level);
                needs.add(plan);
                if (needs.usedOids.contains(table.oid())) report(text, needs);
                else if (plan.callsRoutines()) unchecked++;
            }
            case Command.Prepare prepare -> judge(text, prepare.statement(), level);
            case Command.DeclareCursor cursor -> judge(text, cursor.query(), level);
            case Command.Lock _, Command.CopyFrom _, Command.Call _, Command.Do _ ->
                    skip(text, "it has no plan");
            case Command _, Ddl _, TransactionControl _ -> {}
        }
    }

    private void report(String text, StatementNeeds needs) {
        judged++;
        for (NodeNeed need : needs.all())
            findings.add(
                    new Finding(
                            Finding.Kind.STATEMENT,
                            text,
                            NodeNeed.verdict(List.of(need)) + ": " + need.reason(),
                            need.remedy()));
        for (TableWrite write : needs.writes)
            if (write.table().oid() == table.oid() && !table.storage().keyspace().conditional())
                write.columns()
                        .forEach((number, value) -> {
                            if (value.readsColumn() && !MergedColumns.of(table).contains(number))
                                findings.add(
                                        new Finding(
                                                Finding.Kind.STATEMENT,
                                                text,
                                                "can lose an update: it computes "
                                                        + table.column(number).name()
                                                        + " from its old value",
                                                "name the column in counters if it is a number, or in sets if it is an array"));
                        });
    }

    /// All are counted. Tools send many that concern no table, so only those with its name are
    /// listed.
    private void skip(String text, String why) {
        unchecked++;
        if (Pattern.compile("(?i)(?<!\\w)" + Pattern.quote(table.name()) + "(?!\\w)")
                .matcher(text)
                .find())
            findings.add(
                    new Finding(
                            Finding.Kind.UNCHECKED,
                            text,
                            why,
                            "use EXPLAIN (AVAILABILITY) with its values, or try it in a cut"));
    }
}
