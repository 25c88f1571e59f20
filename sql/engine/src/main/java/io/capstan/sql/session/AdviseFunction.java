package io.capstan.sql.session;

import io.capstan.core.format.Feature;
import io.capstan.sql.advice.ProposedStamps;
import io.capstan.sql.advice.SchemaOptions;
import io.capstan.sql.advice.TableAdvice;
import io.capstan.sql.advice.TableAdvice.Choice;
import io.capstan.sql.advice.TableAdvice.Verdict;
import io.capstan.sql.cell.NodeNeed;
import io.capstan.sql.ddl.Finding;
import io.capstan.sql.ddl.ProposedChange;
import io.capstan.sql.ddl.TableGroup;
import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.function.Arguments;
import io.capstan.sql.function.FunctionRegistry;
import io.capstan.sql.parser.Identifiers;
import io.capstan.sql.schema.OnPartition;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.type.RecordValue;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/// One call of `capstan_advise` or `capstan_advise_schema`, which say what a change of the options
/// of tables would mean.
///
/// Invariant: the advised command changes no table that has an obstacle, or a recorded statement
/// that merging would break.
final class AdviseFunction {
    private static final String COLUMNS = " (kind text, object text, finding text, remedy text)";

    private final SessionContext context;
    private final StatementNeeds.Tables present;
    private final RecordedStatements recorded;
    private final List<TableAdvice> tables = new ArrayList<>();
    private final List<Finding> findings = new ArrayList<>();

    /// What the last rows are about: the table, or "schema public".
    private final String subject;

    private final boolean isForSchema;

    private AdviseFunction(
            SessionContext context,
            List<ProposedChange> asked,
            String subject,
            boolean isForSchema) {
        this.context = context;
        this.subject = subject;
        this.isForSchema = isForSchema;
        present = StatementNeeds.Tables.of(context);
        recorded = new RecordedStatements(context);
        boolean hasOption = context.database().store().allows(Feature.CONCURRENT_VALUES);
        for (ProposedChange change : asked) {
            context.deadline().check();
            tables.add(
                    new TableAdvice(
                            change,
                            present.catalog(),
                            recorded.uses(),
                            recorded.truncated(),
                            hasOption));
        }
    }

    static void register(FunctionRegistry registry) {
        registry.volatileResult()
                .setReturning(
                        "capstan_advise(regclass, text)" + COLUMNS,
                        call -> ofTable(call).rows(call));
        registry.volatileResult()
                .setReturning(
                        "capstan_advise_schema(regnamespace, text)" + COLUMNS,
                        call -> ofSchema(call).rows(call));
    }

    private static AdviseFunction ofTable(Arguments call) {
        SessionContext context = SessionFunctions.context(call);
        TableDefinition table =
                context.statement()
                        .namesForFunction()
                        .catalog()
                        .object(TableDefinition.class, call.int4(0))
                        .filter(found -> !found.isMaterializedView())
                        .orElseThrow(() ->
                                SqlErrors.of(
                                        SqlState.WRONG_OBJECT_TYPE,
                                        "%s is not a table of SQL",
                                        call.formatted(0)));
        ProposedChange change =
                ProposedChange.of(
                        table, ProposedChange.parse(call.text(1)), context, context.access());
        return new AdviseFunction(context, List.of(change), table.name(), false);
    }

    private static AdviseFunction ofSchema(Arguments call) {
        SessionContext context = SessionFunctions.context(call);
        SqlCatalog catalog = context.statement().namesForFunction().catalog();
        List<TableDefinition> tables = TableGroup.tablesIn(catalog, call.int4(0));

        Map<String, List<String>> options =
                SchemaOptions.divide(ProposedChange.parse(call.text(1)), tables);
        List<ProposedChange> changes =
                tables.stream()
                        .map(table ->
                                ProposedChange.of(
                                        table,
                                        options.getOrDefault(table.name(), List.of()),
                                        context,
                                        context.access()))
                        .filter(change -> !change.options().isEmpty())
                        .toList();
        if (changes.isEmpty())
            throw SqlErrors.of(
                    SqlState.WRONG_OBJECT_TYPE,
                    "schema %s has no table of SQL to change",
                    call.formatted(0));
        return new AdviseFunction(
                context, changes, "schema " + catalog.schema(call.int4(0)).name(), true);
    }

    private Iterator<RecordValue> rows(Arguments call) {
        findAll();
        return findings.stream()
                .distinct()
                .sorted(Comparator.comparing(Finding::kind))
                .map(each ->
                        call.record(
                                each.kind().name().toLowerCase(Locale.ROOT),
                                each.object(),
                                each.text(),
                                each.remedy().isEmpty() ? null : each.remedy()))
                .iterator();
    }

    private void findAll() {
        findings.addAll(keepTablesWithObstacles(tables));
        long obstacles = findings.size();
        for (String isolating : recorded.isolating())
            tables.forEach(table -> table.keepIfWrittenAfter(isolating));
        // A table that stays consistent is an obstacle for its parents.
        while (!keepTablesWithObstacles(changed()).isEmpty()) context.deadline().check();
        tables.forEach(table -> findings.addAll(table.findings()));

        // Whoever asks about one table wants to know what would happen even against the advice.
        // Without a key, though, its rows could not even be stored.
        List<ProposedChange> judged =
                changesOf(isForSchema ? changed() : tables).stream()
                        .filter(change ->
                                !change.table().hasCells()
                                        || change.table().primaryKey().isPresent())
                        .toList();
        StatementNeeds.Tables after = present.with(judged);
        addJoined(
                judged.stream()
                        .flatMap(change ->
                                new TableEffects(context, change, after).findAll().stream())
                        .toList());
        findings.addAll(
                recorded.judge(after, tables.stream().map(TableAdvice::table).toList(), judged));

        List<TableAdvice> merging = tables.stream().filter(TableAdvice::merges).toList();
        Choice choice = merging.isEmpty() ? Choice.AVAILABLE : recommend(merging);
        findings.add(summary(obstacles, choice));
    }

    /// Supposes that all of these change together, and returns what prevents that.
    private List<Finding> keepTablesWithObstacles(List<TableAdvice> together) {
        SqlCatalog after = ProposedChange.applyAll(present.catalog(), changesOf(together));
        List<Finding> all = new ArrayList<>();
        for (TableAdvice table : together)
            for (Finding obstacle : table.change().obstacles(after)) {
                table.keep(obstacle);
                all.add(obstacle);
            }
        return all;
    }

    /// The tables of the advised command.
    private List<TableAdvice> changed() {
        return tables.stream().filter(table -> !table.isKept()).toList();
    }

    private static List<ProposedChange> changesOf(List<TableAdvice> some) {
        return some.stream().map(TableAdvice::change).toList();
    }

    /// Most tables of a schema give up the same, and each unique key has the same needs. So equal
    /// losses share a row, and so do the constraints of a table.
    private void addJoined(List<Finding> effects) {
        Map<List<Object>, List<Finding>> rows = new LinkedHashMap<>();
        for (Finding effect : effects) {
            Object shared =
                    switch (effect.kind()) {
                        case LOSS -> effect.text();
                        case CONSTRAINT -> isForSchema ? effect.object() : effect;
                        default -> effect;
                    };
            rows.computeIfAbsent(List.of(effect.kind(), shared), _ -> new ArrayList<>())
                    .add(effect);
        }
        rows.values().forEach(row -> findings.add(Finding.joined(row)));
    }

    private Choice recommend(List<TableAdvice> merging) {
        var stamps = new ProposedStamps();
        List<Choice> choices = new ArrayList<>();
        for (TableAdvice table : merging) {
            Verdict verdict = table.verdict(recorded.uncheckedWith(table.table()));
            choices.add(verdict.choice());
            stamps.add(table.table(), table.recorded());
            String remedy = isForSchema ? "" : remedy(verdict.choice(), merging);
            findings.add(
                    new Finding(
                            Finding.Kind.RECOMMENDATION,
                            table.table().name(),
                            verdict.choice().because(verdict.reason()),
                            remedy));
        }
        Choice choice = Collections.max(choices);
        if (isForSchema) {
            String counts =
                    SqlErrors.format(
                            "%s tables should be consistent, %s can be available, and %s are unknown",
                            Collections.frequency(choices, Choice.CONSISTENT),
                            Collections.frequency(choices, Choice.AVAILABLE),
                            Collections.frequency(choices, Choice.UNKNOWN));
            findings.add(
                    new Finding(
                            Finding.Kind.RECOMMENDATION,
                            subject,
                            choice.because(counts),
                            remedy(choice, merging)));
        }
        if (choice == Choice.CONSISTENT)
            findings.addAll(
                    stamps.findings(
                            alterDatabase(), OnPartition.stamps(context.names().catalog())));
        return choice;
    }

    private String remedy(Choice choice, List<TableAdvice> merging) {
        return switch (choice) {
            case AVAILABLE -> "use the command of the summary";
            case UNKNOWN ->
                    "run the application, and ask again; judge unchecked statements yourself";
            case CONSISTENT ->
                    NodeNeed.withCommand(
                            (merging.stream()
                                                    .allMatch(table ->
                                                            table.change()
                                                                    .before()
                                                                    .storage()
                                                                    .keyspace()
                                                                    .transactional())
                                            ? "convert nothing"
                                            : "convert available tables back with replication = 'raft'")
                                    + ", and let a side that is cut off commit tentatively; after healing such a commit can be held for you to decide,"
                                    + " and the side refuses transactions that also use available tables",
                            alterDatabase() + OnPartition.SETTING + " = 'continue'");
        };
    }

    private String alterDatabase() {
        return "ALTER DATABASE " + Identifiers.quote(context.database().name()) + " SET ";
    }

    private Finding summary(long obstacles, Choice choice) {
        List<ProposedChange> changes = changesOf(changed());
        String counts =
                "obstacles: "
                        + obstacles
                        + (isForSchema
                                ? "; the command changes "
                                        + changes.size()
                                        + " of "
                                        + tables.size()
                                        + " tables"
                                : "");
        if (changes.isEmpty())
            return new Finding(
                    Finding.Kind.SUMMARY,
                    subject,
                    counts,
                    obstacles > 0
                            ? "remove them, and ask again"
                            : "follow the recommendation, or change the statements that would break and ask again");
        String action =
                (changes.stream().anyMatch(ProposedChange::copies)
                                ? "convert "
                                : "change, in place, ")
                        + (isForSchema ? "these tables" : "the table");
        long losses = findings.stream().filter(each -> each.kind() == Finding.Kind.LOSS).count();
        String ifSafe = "if no unchecked or unrecorded statement relies on the order of writes, ";
        String advice =
                switch (choice) {
                    case AVAILABLE -> action;
                    case UNKNOWN -> ifSafe + action;
                    case CONSISTENT -> "follow the recommendation; or, " + ifSafe + action;
                };
        return new Finding(
                Finding.Kind.SUMMARY,
                subject,
                counts,
                NodeNeed.withCommand(
                        advice + (losses == 0 ? "" : ", with the " + losses + " losses above"),
                        ProposedChange.command(changes)));
    }
}
