package io.capstan.cli.compat;

import io.capstan.cli.doctor.CheckResult;
import io.capstan.client.net.CapstanClient;
import io.capstan.core.format.Feature;
import io.capstan.sql.parser.Identifiers;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.schema.UpdateRule;
import io.capstan.sql.schema.compat.EarlierRules;
import io.capstan.sqlstore.NamedSqlTable;
import io.capstan.sqlstore.change.CatalogRows;
import java.util.function.Consumer;

/// Names the SQL databases and tables that still have the [EarlierRules], once they can be switched
/// off.
public final class SqlRuleChecks {
    private SqlRuleChecks() {}

    public static void run(CapstanClient client, Consumer<CheckResult> told) {
        if (!client.seemsActive(Feature.CURRENT_SQL_RULES)) return;
        for (String database : CatalogRows.databases(client))
            check(database, CatalogRows.read(client, database).catalog(), told);
    }

    private static CheckResult guessedUpdates(NamedSqlTable table) {
        return CheckResult.warn(
                "sql",
                "in table "
                        + table.path()
                        + ", an UPDATE of most columns writes only those that differ, as in release 0.4",
                "run in its database: ALTER TABLE "
                        + Identifiers.quote(table.schema())
                        + "."
                        + Identifiers.quote(table.definition().name())
                        + " SET (updates = 'assigned'); or 'changed', if an ORM sends whole rows");
    }

    private static void check(String database, SqlCatalog catalog, Consumer<CheckResult> told) {
        for (NamedSqlTable table : NamedSqlTable.in(database, catalog))
            if (table.definition().hasCells()
                    && UpdateRule.of(table.definition()) == UpdateRule.EARLIER)
                told.accept(guessedUpdates(table));
        if (EarlierRules.areOn(catalog))
            told.accept(
                    CheckResult.warn(
                            "sql",
                            "database "
                                    + database
                                    + " has the wider access rules of earlier releases",
                            "once its set-up scripts grant all that PostgreSQL needs, run in it: ALTER DATABASE \""
                                    + database
                                    + "\" SET "
                                    + EarlierRules.SETTING
                                    + " = off"));
    }
}
