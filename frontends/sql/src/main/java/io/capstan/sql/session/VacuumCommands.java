package io.capstan.sql.session;

import io.capstan.core.access.Privilege;
import io.capstan.sql.error.Notice;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.relation.Relation;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.syntax.Command;
import io.capstan.sql.syntax.Option;
import io.capstan.sql.syntax.QualifiedName;
import io.capstan.sql.table.CatalogNamespace;
import io.capstan.sql.table.StoredTable;
import io.capstan.sql.table.transaction.StorageCleaner;
import java.util.List;
import java.util.Locale;

/// VACUUM and ANALYZE. The store collects old row versions itself, so all that VACUUM has to remove
/// is what dropped, truncated and rewritten tables have left.
record VacuumCommands(SessionContext context) {
    void vacuum(Command.Vacuum vacuum) {
        context.state().requireNoBlock("VACUUM");
        context.access().requireDatabaseAdministrator();
        requireOnly("analyze", "VACUUM", vacuum.options());
        List<Relation> named = find(vacuum.tables());
        if (isOn(vacuum.options())) analyze(named, false);
        context.statistics().removeUnused();
        // Storage that a table has left behind belongs to no table any more.
        if (vacuum.tables().isEmpty() && !new StorageCleaner(context.database()).removeGarbage())
            context.settings()
                    .notice(Notice.of("VACUUM stopped early because a schema change is running"));
    }

    void analyze(Command.Analyze analyze) {
        requireOnly("verbose", "ANALYZE", analyze.options());
        analyze(find(analyze.tables()), isOn(analyze.options()));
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
        } else if (!context.access().allows(Privilege.WRITE, definition)) {
            skip(table, "only users who may write to it can analyze it");
        } else {
            if (verbose) inform("analyzing \"" + table.schema() + "." + table.name() + "\"");
            String rows = context.statistics().analyze(definition, context.transaction());
            if (verbose) inform("\"" + table.name() + "\": " + rows);
        }
    }

    private void skip(Relation relation, String reason) {
        String text = "skipping \"" + relation.name() + "\" --- " + reason;
        context.settings().notice(Notice.warning(SqlState.WARNING, text));
    }

    private void inform(String text) {
        SqlState state = SqlState.SUCCESSFUL_COMPLETION;
        context.settings().notice(new Notice(Notice.Severity.INFO, state, text, null, null));
    }

    private static boolean isOn(List<Option> options) {
        return !options.isEmpty() && ExplainCommand.isOn(options.getLast());
    }

    private static void requireOnly(String name, String command, List<Option> options) {
        for (Option option : options) {
            if (!option.name().equals(name))
                throw SqlException.unsupported(
                                command + " " + option.name().toUpperCase(Locale.ROOT))
                        .at(option.position());
        }
    }

    private List<Relation> find(List<QualifiedName> tables) {
        context.transaction().verifyCatalog();
        return tables.stream()
                .map(table ->
                        context.names()
                                .relation(table.schema(), table.name())
                                .orElseThrow(() -> CatalogNamespace.undefinedRelation(table)))
                .toList();
    }
}
