package io.capstan.cli.compat;

import io.capstan.cli.doctor.CheckResult;
import io.capstan.client.net.CapstanClient;
import io.capstan.core.format.Feature;
import io.capstan.sql.schema.compat.EarlierRules;
import io.capstan.sqlstore.change.CatalogRows;
import java.util.function.Consumer;

/// Names the SQL databases that still have the [EarlierRules], once they can be switched off.
public final class SqlRuleChecks {
    private SqlRuleChecks() {}

    public static void run(CapstanClient client, Consumer<CheckResult> told) {
        if (!client.seemsActive(Feature.CURRENT_SQL_RULES)) return;
        for (String database : CatalogRows.databases(client))
            if (EarlierRules.areOn(CatalogRows.read(client, database).catalog()))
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
