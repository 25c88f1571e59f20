package io.capstan.sql.session;

import io.capstan.core.access.Privilege;
import io.capstan.sql.access.Rights;
import io.capstan.sql.cell.CellConstraints;
import io.capstan.sql.error.Notice;
import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.relation.Relation;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.syntax.Command;
import io.capstan.sql.syntax.Option;
import io.capstan.sql.table.CatalogNamespace;
import io.capstan.sql.table.StoredTable;
import io.capstan.sql.table.available.AllReplicas;
import io.capstan.sql.table.available.IndexFilling;
import io.capstan.sql.table.cleaner.StorageCleaner;
import io.capstan.sql.table.write.ConstraintSweep;
import java.util.Collections;
import java.util.List;
import java.util.function.Consumer;

/// VACUUM and ANALYZE. The store collects old row versions itself, so all that VACUUM has to remove
/// is what dropped, truncated and rewritten tables have left. It also tends the constraints of
/// available tables.
record VacuumCommands(SessionContext context) {
    /// All but ANALYZE and VERBOSE say how to treat PostgreSQL's pages, and have no effect.
    private static final String VACUUM_OPTIONS =
            "analyze|verbose|skip_locked|full|freeze|disable_page_skipping|index_cleanup|process_toast|truncate|parallel";

    void vacuum(Command.Vacuum vacuum) {
        context.state().requireNoBlock("VACUUM");
        if (vacuum.tables().isEmpty())
            context.access().requireDatabaseOwner(context.database().name());
        requireKnown(VACUUM_OPTIONS, "VACUUM", vacuum.options());
        boolean analyzes = isOn("analyze", vacuum.options());
        if (!analyzes && vacuum.tables().stream().anyMatch(table -> !table.columns().isEmpty()))
            throw new SqlException(
                    SqlState.FEATURE_NOT_SUPPORTED,
                    "ANALYZE option must be specified when a column list is provided");
        List<Relation> named = find(vacuum.tables());
        if (analyzes) analyze(named, isOn("verbose", vacuum.options()));
        context.statistics().removeUnused();
        for (TableDefinition table : context.names().catalog().tablesWithPolicy())
            if (table.hasCells()
                    && !CellConstraints.of(table).isEmpty()
                    && mayAnalyze(table)
                    && isAmong(named, table)) tend(table);
        BucketShards.of(
                        context.names().catalog().tables().stream()
                                .filter(table ->
                                        isAmong(named, table)
                                                && table.hasBuckets()
                                                && mayAnalyze(table))
                                .toList())
                .split(context);
        // Storage that a table has left behind belongs to no table any more.
        if (vacuum.tables().isEmpty() && !new StorageCleaner(context.database()).removeGarbage())
            context.settings()
                    .notice(Notice.of("VACUUM stopped early because a schema change is running"));
    }

    /// Without names the statement concerns all tables.
    private static boolean isAmong(List<Relation> named, TableDefinition table) {
        return named.isEmpty()
                || named.stream()
                        .anyMatch(each ->
                                each instanceof StoredTable its
                                        && its.definition().oid() == table.oid());
    }

    private void tend(TableDefinition table) {

        // The store must first forget what a restore has replaced.
        var _ = context.database().store().keyspaces();
        Consumer<TableDefinition> sweep =
                _ -> {
                    long rows =
                            AllReplicas.need(
                                    "VACUUM",
                                    table,
                                    new ConstraintSweep(context, context.database(), table)::run);
                    if (rows > 0)
                        context.settings()
                                .notice(
                                        Notice.warning(
                                                SqlState.WARNING,
                                                "rows that broke a key were changed or removed in table \""
                                                        + table.name()
                                                        + "\" or in its children: "
                                                        + rows
                                                        + "; capstan_conflicts() lists their values"));
                };
        if (!CellConstraints.of(table).areUnchecked()) sweep.accept(table);
        else new IndexFilling(context.database(), sweep).complete(table);
    }

    void analyze(Command.Analyze analyze) {
        requireKnown("verbose|skip_locked", "ANALYZE", analyze.options());
        analyze(find(analyze.tables()), isOn("verbose", analyze.options()));
    }

    /// Without names, all tables of the database.
    private void analyze(List<Relation> named, boolean verbose) {
        CatalogNamespace names = context.names();
        List<Relation> relations =
                named.isEmpty()
                        ? names.catalog().tables().stream().map(names::relation).toList()
                        : named;
        for (Relation relation : relations) {
            if (relation instanceof StoredTable table
                    && table.definition().isPartitioned()
                    && !named.isEmpty())
                table.withDescendants()
                        .tree()
                        .withRows()
                        .forEach(leaf -> analyze((StoredTable) names.relation(leaf), verbose));
            else if (relation instanceof StoredTable table) analyze(table, verbose);
            else if (!CatalogNamespace.isSystemSchema(relation.schema()))
                skip(relation, "cannot analyze non-tables or special system tables");
        }
    }

    private void analyze(StoredTable table, boolean verbose) {
        TableDefinition definition = table.definition();
        if (definition.storage().isKeyValueTable()) {
            skip(table, "cannot analyze key-value tables");
        } else if (!mayAnalyze(definition)) {
            skip(table, "only table or database owner can analyze it");
        } else {
            if (verbose) inform("analyzing \"" + table.schema() + "." + table.name() + "\"");
            String rows = context.statistics().analyze(definition, context.transaction());
            if (verbose) inform("\"" + table.name() + "\": " + rows);
        }
    }

    private boolean mayAnalyze(TableDefinition table) {
        Rights rights = context.access().rights();
        return rights.owns(table)
                || rights.hasByName(table, Privilege.WRITE)
                || rights.owns(rights.currentDatabase());
    }

    private void skip(Relation relation, String reason) {
        String text = "skipping \"" + relation.name() + "\" --- " + reason;
        context.settings().notice(Notice.warning(SqlState.WARNING, text));
    }

    private void inform(String text) {
        SqlState state = SqlState.SUCCESSFUL_COMPLETION;
        context.settings().notice(new Notice(Notice.Severity.INFO, state, text, null, null));
    }

    private static boolean isOn(String name, List<Option> options) {
        return options.reversed().stream()
                .filter(option -> option.name().equals(name))
                .findFirst()
                .filter(ExplainCommand::isOn)
                .isPresent();
    }

    private static void requireKnown(String names, String command, List<Option> options) {
        for (Option option : options) {
            if (!option.name().matches(names))
                throw SqlErrors.of(
                                SqlState.SYNTAX_ERROR,
                                "unrecognized %s option \"%s\"",
                                command,
                                option.name())
                        .at(option.position());
        }
    }

    private List<Relation> find(List<Command.AnalyzedTable> tables) {

        return tables.stream().map(this::find).toList();
    }

    /// One sample serves all columns, so all are analyzed whichever the statement names.
    private Relation find(Command.AnalyzedTable table) {
        Relation found =
                context.names()
                        .relation(table.name().schema(), table.name().name())
                        .orElseThrow(() -> CatalogNamespace.undefinedRelation(table.name()));
        for (String name : table.columns()) {
            if (found.columns().stream()
                    .noneMatch(column -> !column.hidden() && column.name().equals(name)))
                throw SqlErrors.of(
                        SqlState.UNDEFINED_COLUMN,
                        "column \"%s\" of relation \"%s\" does not exist",
                        name,
                        found.name());
            if (Collections.frequency(table.columns(), name) > 1)
                throw SqlErrors.of(
                        SqlState.DUPLICATE_COLUMN,
                        "column \"%s\" of relation \"%s\" appears more than once",
                        name,
                        found.name());
        }
        return found;
    }
}
