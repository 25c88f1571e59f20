package io.capstan.sql.session;

import io.capstan.core.consistency.LevelChoice;
import io.capstan.sql.activity.StatementTotals;
import io.capstan.sql.advice.ColumnUses;
import io.capstan.sql.advice.RecordedUse;
import io.capstan.sql.binder.StatementBinder;
import io.capstan.sql.ddl.Finding;
import io.capstan.sql.ddl.ProposedChange;
import io.capstan.sql.dml.DmlPlan;
import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.parser.Parser;
import io.capstan.sql.parser.StatementText;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.syntax.Command;
import io.capstan.sql.syntax.Ddl;
import io.capstan.sql.syntax.Dml;
import io.capstan.sql.syntax.Query;
import io.capstan.sql.syntax.Statement;
import io.capstan.sql.syntax.TransactionControl;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The statements of `pg_stat_statements` that the caller may see, the most frequent first, and the
/// nodes that they would need after a change.
final class RecordedStatements {
    /// Where the record has replaced the text of a typed literal.
    private static final Pattern TYPED_PARAMETER =
            Pattern.compile(
                    "(?i)\\b(interval|date|time(?:stamp)?(?: with(?:out)? time zone)?|timestamptz|uuid|jsonb) (\\$\\d+)");

    /// Likewise, where it has replaced the name of a field.
    private static final Pattern EXTRACTED_PARAMETER =
            Pattern.compile("(?i)\\bextract\\s*\\(\\s*(\\$\\d+)\\s+from\\b");

    /// pg_dump's transactions are read-only.
    private static final Pattern ISOLATED_WRITES =
            Pattern.compile("(?is)(?!.*read only).*(serializable|repeatable read).*");

    /// A query, or a change of rows.
    private record Parsed(String text, Statement statement, @Nullable LevelChoice level) {}

    private final SessionContext context;
    private final List<String> absent = new ArrayList<>();
    private final int hidden;
    private final List<Parsed> parsed = new ArrayList<>();
    private final List<RecordedUse> uses = new ArrayList<>();
    private final List<String> truncated = new ArrayList<>();
    private final List<String> isolating = new ArrayList<>();

    /// Why nothing is known of a statement, by its text.
    private final Map<String, String> unread = new LinkedHashMap<>();

    RecordedStatements(SessionContext context) {
        this.context = context;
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
        hidden = all.size() - visible.size();
        visible.stream().map(StatementTotals::query).distinct().forEach(this::read);
    }

    List<RecordedUse> uses() {
        return uses;
    }

    List<String> truncated() {
        return truncated;
    }

    /// Those that let a transaction write above READ COMMITTED. The record does not say what it
    /// then writes.
    List<String> isolating() {
        return isolating;
    }

    /// How many statements may do anything to the table, as far as the caller knows.
    long uncheckedWith(TableDefinition table) {
        return hidden + unread.keySet().stream().filter(naming(List.of(table))).count();
    }

    private void read(String text) {
        context.deadline().check();
        if (text.length() >= MeasuredStatement.MAX_KEPT_CHARACTERS - 1) {
            truncated.add(text);
            unread.put(text, "only its beginning was recorded");
            return;
        }
        try {
            List<StatementText> parts = new ArrayList<>();
            for (Statement statement :
                    Parser.parse(withParametersAsValues(text), _ -> {}, parts::add))
                read(text, statement, LevelHint.parse(parts.getFirst().hints()));
        } catch (SqlException error) {
            unread.put(text, cannotBePlanned(error));
        }
    }

    private static String withParametersAsValues(String text) {
        return EXTRACTED_PARAMETER
                .matcher(TYPED_PARAMETER.matcher(text).replaceAll("$2::$1"))
                .replaceAll("pg_catalog.date_part($1,");
    }

    private void read(String text, Statement statement, @Nullable LevelChoice level) {
        switch (statement) {
            case Query _, Dml _ -> {
                uses.add(new RecordedUse(text, ColumnUses.of(statement, context.names())));
                parsed.add(new Parsed(text, statement, level));
            }
            case Command.Prepare prepare -> read(text, prepare.statement(), level);
            case Command.DeclareCursor cursor -> read(text, cursor.query(), level);
            case Command.Lock _, Command.CopyFrom _, Command.Call _, Command.Do _ ->
                    unread.put(text, "it has no plan");
            case Command.Set _, TransactionControl _ -> {
                if (ISOLATED_WRITES.matcher(text).matches()) isolating.add(text);
            }
            case Command _, Ddl _ -> {}
        }
    }

    private static String cannotBePlanned(SqlException error) {
        if (error.state() == SqlState.QUERY_CANCELED) throw error;
        return "it cannot be planned here: " + error.getMessage();
    }

    /// The needs of those that use a table of the `changes`, and then the counts for all that were
    /// `asked` about.
    List<Finding> judge(
            StatementNeeds.Tables after,
            List<TableDefinition> asked,
            List<ProposedChange> changes) {
        List<Finding> findings = new ArrayList<>();
        Map<String, String> unchecked = new LinkedHashMap<>(unread);
        int judged = 0;
        int callingRoutines = 0;
        for (Parsed each : parsed) {
            context.deadline().check();
            try {
                RowPlan plan = plan(each.statement());
                var needs = new StatementNeeds(context, after, each.level());
                needs.add(plan);
                if (asked.stream().anyMatch(table -> needs.usedOids.contains(table.oid())))
                    judged++;
                else if (plan.callsRoutines()) callingRoutines++;
                if (changes.stream()
                        .anyMatch(change -> needs.usedOids.contains(change.before().oid())))
                    needs.all().forEach(need -> findings.add(Finding.of(each.text(), need)));
            } catch (SqlException error) {
                unchecked.put(each.text(), cannotBePlanned(error));
            }
        }
        if (changes.stream()
                .anyMatch(change -> !change.table().storage().keyspace().transactional()))
            isolating.forEach(
                    text -> findings.add(Finding.of(text, StatementNeeds.ISOLATED_WRITE)));
        // Tools send many statements that concern no table, so only those with a name are listed.
        Predicate<String> isListed = naming(asked);
        unchecked.forEach((text, why) -> {
            if (isListed.test(text))
                findings.add(
                        new Finding(
                                Finding.Kind.UNCHECKED,
                                text,
                                why,
                                "use EXPLAIN (AVAILABILITY) with its values, or try it in a cut"));
        });
        findings.add(summary(judged, asked.size(), unchecked.size() + callingRoutines));
        return findings;
    }

    private RowPlan plan(Statement statement) {
        return context.withoutEvaluation(() ->
                new RowPlan(
                        statement,
                        new StatementBinder(context.names(), List.of(), DmlPlan.binder(context)),
                        context));
    }

    private static Predicate<String> naming(List<TableDefinition> tables) {
        return Pattern.compile(
                        tables.stream()
                                .map(table -> Pattern.quote(table.name()))
                                .collect(Collectors.joining("|", "(?i)(?<!\\w)(", ")(?!\\w)")))
                .asPredicate();
    }

    private Finding summary(int judged, int tables, int unchecked) {
        return new Finding(
                Finding.Kind.SUMMARY,
                "pg_stat_statements",
                SqlErrors.format(
                        "statements recorded by all nodes%s: %s use the %s, %s could not be checked, %s are hidden from you",
                        absent.isEmpty() ? "" : " that answer (" + String.join("; ", absent) + ")",
                        judged,
                        tables == 1 ? "table" : "tables",
                        unchecked,
                        hidden),
                hidden == 0 ? "" : "ask as a member of pg_read_all_stats");
    }
}
