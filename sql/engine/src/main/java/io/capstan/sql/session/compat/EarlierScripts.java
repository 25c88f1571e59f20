package io.capstan.sql.session.compat;

import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.syntax.AlterAction;
import io.capstan.sql.syntax.Ddl;
import io.capstan.sql.table.CatalogNamespace;
import io.capstan.sql.table.transaction.SqlTransaction;
import java.util.function.Supplier;

/// In scripts for release 0.3, each statement of a message took effect on an available table at
/// once.
public final class EarlierScripts {
    private EarlierScripts() {}

    /// Whether the implicit transaction commits first. A conversion cannot copy an available table
    /// that its transaction has used.
    public static boolean commitBefore(
            Ddl.AlterTable alter, SqlTransaction started, Supplier<CatalogNamespace> names) {
        return !started.writesBesideAvailableRows()
                && alter.actions().stream().allMatch(AlterAction.SetOptions.class::isInstance)
                && names.get().find(alter.name()).orElse(null) instanceof TableDefinition table
                && table.hasCells()
                && !started.schema().isUntouched(table);
    }
}
