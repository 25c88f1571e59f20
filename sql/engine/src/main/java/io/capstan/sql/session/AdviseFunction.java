package io.capstan.sql.session;

import io.capstan.core.consistency.Consistency;
import io.capstan.core.consistency.Trait;
import io.capstan.core.policy.FeedSupport;
import io.capstan.sql.access.SessionAccess;
import io.capstan.sql.cell.ConstraintNeeds;
import io.capstan.sql.cell.NodeNeed;
import io.capstan.sql.ddl.Finding;
import io.capstan.sql.ddl.ProposedChange;
import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.function.Arguments;
import io.capstan.sql.function.FunctionRegistry;
import io.capstan.sql.schema.ForeignKey;
import io.capstan.sql.schema.RowPolicy;
import io.capstan.sql.schema.SchemaObject;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.schema.TriggerDefinition;
import io.capstan.sql.type.RecordValue;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/// One call of `capstan_advise`, which says what a change of a table's options would mean.
final class AdviseFunction {
    private final SessionContext context;
    private final ProposedChange change;
    private final TableDefinition table;
    private final StatementNeeds.Tables tables;
    private final List<Finding> findings;

    private AdviseFunction(SessionContext context, ProposedChange change) {
        this.context = context;
        this.change = change;
        table = change.table();
        tables = StatementNeeds.Tables.of(context).with(table, change.policy());
        findings = new ArrayList<>(change.findings());
    }

    static void register(FunctionRegistry registry) {
        registry.volatileResult()
                .setReturning(
                        "capstan_advise(regclass, text) (kind text, object text, finding text, remedy text)",
                        call -> rows(call).iterator());
    }

    private static Stream<RecordValue> rows(Arguments call) {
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

        SessionAccess access = context.access();
        if (!access.isSuperuser() && !access.rights().administers(table))
            throw access.denial("must be owner of table " + table.name());
        return new AdviseFunction(context, ProposedChange.of(table, call.text(1), context, access))
                .findAll().stream()
                        .sorted(Comparator.comparing(Finding::kind))
                        .map(each ->
                                call.record(
                                        each.kind().name().toLowerCase(Locale.ROOT),
                                        each.object(),
                                        each.text(),
                                        each.remedy().isEmpty() ? null : each.remedy()));
    }

    private List<Finding> findAll() {
        Consistency level = change.policy().consistency();
        if (!level.equals(Consistency.LINEARIZABLE)
                && (change.policy().has(Trait.ONE_ORDER) || needsOfReading(table).isEmpty()))
            findings.add(
                    new Finding(
                            Finding.Kind.LOSS,
                            table.name(),
                            "it is read at "
                                    + level
                                    + "; "
                                    + ReplicaNeeds.lateChanges(table, level),
                            change.policy().has(Trait.ONE_ORDER)
                                    ? "give queries that must see them at once the hint /*+ consistency(linearizable) */"
                                    : ""));
        if (table.hasCells()) addConstraintsAndTriggers();
        tables.catalog().objects(RowPolicy.class).forEach(this::addPolicy);
        if (change.copies()) addSinks();
        findings.addAll(new RecordedStatements(context, tables, table).judge());
        long obstacles =
                findings.stream().filter(each -> each.kind() == Finding.Kind.OBSTACLE).count();
        findings.add(
                new Finding(
                        Finding.Kind.SUMMARY,
                        table.name(),
                        "obstacles: " + obstacles,
                        obstacles > 0
                                ? "remove them, and ask again"
                                : NodeNeed.withCommand(
                                        change.copies()
                                                ? "convert the table"
                                                : "change the table in place",
                                        change.command())));
        return findings;
    }

    private void addConstraintsAndTriggers() {
        SqlCatalog catalog = tables.catalog();
        add(Finding.Kind.CONSTRAINT, table.name(), ConstraintNeeds.ofAnyWrite(table, catalog));
        table.foreignKeys().stream()
                .map(ForeignKey::parentOid)
                .distinct()
                .map(catalog::table)
                .filter(parent -> !parent.hasCells())
                .forEach(parent ->
                        add(
                                Finding.Kind.CONSTRAINT,
                                parent.name(),
                                ConstraintNeeds.ofAnyWrite(parent, catalog)));
        for (TriggerDefinition trigger : TriggerDefinition.of(catalog, table.oid())) {
            NodeNeed need = StatementNeeds.ofTrigger(trigger);
            findings.add(
                    new Finding(
                            Finding.Kind.TRIGGER,
                            trigger.name(),
                            need.reason() + "; it sees no merged rows",
                            need.remedy()));
        }
    }

    /// Recorded statements are planned for the caller, to whom policies seldom apply.
    private void addPolicy(RowPolicy policy) {
        List<TableDefinition> read =
                tables.catalog()
                        .among(
                                TableDefinition.class,
                                policy.dependencies().stream()
                                        .map(SchemaObject.Dependency::oid)
                                        .filter(oid -> oid != policy.parentOid())
                                        .distinct()
                                        .toList());
        if (policy.parentOid() == table.oid()) {
            if (table.hasCells())
                findings.add(
                        new Finding(
                                Finding.Kind.POLICY,
                                policy.name(),
                                "it sees no merged rows, and needs what its subqueries and routines need",
                                "put the column that separates the users into the primary key"));
            read.forEach(other -> add(Finding.Kind.POLICY, policy.name(), needsOfReading(other)));
        } else if (read.contains(table)
                && !change.policy().consistency().equals(Consistency.LINEARIZABLE)) {
            findings.add(
                    new Finding(
                            Finding.Kind.POLICY,
                            policy.name(),
                            "it guards "
                                    + tables.catalog().table(policy.parentOid()).name()
                                    + " by rows of "
                                    + table.name()
                                    + ", which it may see late",
                            ""));
        }
    }

    private List<NodeNeed> needsOfReading(TableDefinition read) {
        var needs = new StatementNeeds(context, tables, null);
        needs.addRead(read);
        return needs.all();
    }

    private void addSinks() {
        boolean hasFeed =
                FeedSupport.obstacle(change.policy()).isEmpty()
                        && (table.hasCells() || table.storage().hasSnapshots());
        for (String sink :
                context.directory()
                        .sinksOf(
                                context.database().name(),
                                tables.catalog().schema(table.schemaOid()).name(),
                                table.name()))
            findings.add(
                    new Finding(
                            Finding.Kind.SINK,
                            sink,
                            hasFeed
                                    ? "it sends a truncation and all rows again"
                                            + (table.hasCells()
                                                    ? "; then it gets merged rows, and may skip states"
                                                    : "")
                                    : "the table will have no feed",
                            hasFeed
                                    ? "prepare its consumers for that"
                                    : "remove the table from the sink"));
    }

    private void add(Finding.Kind kind, String object, List<NodeNeed> needs) {
        for (NodeNeed need : needs)
            findings.add(new Finding(kind, object, need.reason(), need.remedy()));
    }
}
