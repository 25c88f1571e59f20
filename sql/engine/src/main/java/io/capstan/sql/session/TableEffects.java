package io.capstan.sql.session;

import io.capstan.core.consistency.Consistency;
import io.capstan.core.consistency.Trait;
import io.capstan.core.policy.FeedSupport;
import io.capstan.sql.cell.ConstraintNeeds;
import io.capstan.sql.cell.NodeNeed;
import io.capstan.sql.ddl.Finding;
import io.capstan.sql.ddl.ProposedChange;
import io.capstan.sql.schema.ForeignKey;
import io.capstan.sql.schema.RowPolicy;
import io.capstan.sql.schema.SchemaObject;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.schema.TriggerDefinition;
import java.util.ArrayList;
import java.util.List;

/// What a change of a table's options would mean for the table and the objects around it.
final class TableEffects {
    private final SessionContext context;
    private final ProposedChange change;
    private final TableDefinition table;
    private final StatementNeeds.Tables tables;
    private final List<Finding> findings;

    /// `tables` has this change, and those that come with it.
    TableEffects(SessionContext context, ProposedChange change, StatementNeeds.Tables tables) {
        this.context = context;
        this.change = change;
        this.tables = tables;
        table = change.table();
        findings = new ArrayList<>(change.losses());
    }

    List<Finding> findAll() {
        Consistency level = change.policy().consistency();
        if (!level.equals(Consistency.LINEARIZABLE)
                && (change.policy().has(Trait.ONE_ORDER) || needsOfReading(table).isEmpty()))
            findings.add(
                    new Finding(
                            Finding.Kind.LOSS,
                            table.name(),
                            "it is read at " + level + "; " + ReplicaNeeds.lateChanges("it", level),
                            change.policy().has(Trait.ONE_ORDER)
                                    ? "give queries that must see them at once the hint /*+ consistency(linearizable) */"
                                    : ""));
        if (table.hasCells()) addConstraintsAndTriggers();
        tables.catalog().objects(RowPolicy.class).forEach(this::addPolicy);
        if (change.copies()) addSinks();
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
