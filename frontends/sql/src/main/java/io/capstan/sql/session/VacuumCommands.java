package io.capstan.sql.session;

import io.capstan.sql.error.Notice;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.syntax.Command;
import io.capstan.sql.syntax.Option;
import io.capstan.sql.syntax.QualifiedName;
import io.capstan.sql.table.CatalogNamespace;
import io.capstan.sql.table.transaction.StorageCleaner;
import java.util.List;
import java.util.Locale;

/// VACUUM and ANALYZE. The store collects old row versions itself, so all that VACUUM has to remove
/// is the storage of dropped, truncated and rewritten tables.
record VacuumCommands(SessionContext context) {
    void vacuum(Command.Vacuum vacuum) {
        context.state().requireNoBlock("VACUUM");
        context.access().requireDatabaseAdministrator();
        check("VACUUM", vacuum.tables(), vacuum.options());
        if (!new StorageCleaner(context.database()).removeGarbage())
            context.settings()
                    .notice(Notice.of("VACUUM stopped early because a schema change is running"));
    }

    void analyze(Command.Analyze analyze) {
        check("ANALYZE", analyze.tables(), analyze.options());
        context.settings()
                .notice(
                        Notice.of(
                                "ANALYZE has nothing to collect: the planner uses no statistics"));
    }

    private void check(String command, List<QualifiedName> tables, List<Option> options) {
        for (Option option : options) {
            if (!option.name().equals("analyze"))
                throw SqlException.unsupported(
                                command + " " + option.name().toUpperCase(Locale.ROOT))
                        .at(option.position());
        }
        context.transaction().verifyCatalog();
        for (QualifiedName table : tables) {
            if (context.names().relation(table.schema(), table.name()).isEmpty())
                throw CatalogNamespace.undefinedRelation(table);
        }
    }
}
