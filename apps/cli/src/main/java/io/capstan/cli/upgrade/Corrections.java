package io.capstan.cli.upgrade;

import io.capstan.client.net.CapstanClient;
import io.capstan.client.net.CapstanException;
import io.capstan.client.saga.wire.SagaRows;
import io.capstan.sql.access.RoleGraph;
import io.capstan.sql.function.Volatility;
import io.capstan.sql.schema.AccessList;
import io.capstan.sql.schema.EarlierRules;
import io.capstan.sql.schema.RoutineDefinition;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sqlstore.change.CatalogRows;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;

/// The corrections since release 0.4 that can refuse or delay a statement, each with the databases
/// of this cluster that it concerns. docs/operate/upgrades.md explains them.
final class Corrections {
    /// `concerns` tests the catalog of a database.
    private record Correction(String text, Predicate<SqlCatalog> concerns) {}

    private static final List<Correction> OF_SQL =
            List.of(
                    new Correction(
                            "readers wait for ACCESS EXCLUSIVE locks; TRUNCATE and schema changes wait for open readers",
                            Corrections::hasTables),
                    new Correction(
                            "WHERE CURRENT OF without FOR UPDATE fails if its row may have been replaced",
                            Corrections::hasTables),
                    new Correction(
                            "40001 for a statement that cannot be repeated, and for ON CONFLICT DO NOTHING after its duplicate was deleted",
                            Corrections::hasTables),
                    new Correction(
                            "a commit fails after functions have written for rows that no cursor has fetched",
                            Corrections::hasVolatileRoutines),
                    new Correction(
                            "statistics, triggers and policies need USAGE of their table's schema",
                            catalog -> catalog.schemas().size() > 1),
                    new Correction(
                            "an empty database gets PostgreSQL's access rules; for an old set-up script, switch on "
                                    + EarlierRules.SETTING
                                    + " after the upgrade",
                            catalog -> !EarlierRules.areOn(catalog)));

    private Corrections() {}

    static List<String> lines(CapstanClient client) {
        List<String> lines =
                new ArrayList<>(
                        List.of(
                                "With the new program and version, these corrections can refuse or delay a statement:"));
        try {
            addTo(lines, client);
        } catch (CapstanException failure) {
            lines.add("  the list is incomplete: " + failure.getMessage());
        }
        return lines.size() == 1 ? List.of() : lines;
    }

    private static void addTo(List<String> lines, CapstanClient client) {
        Map<String, SqlCatalog> catalogs = new TreeMap<>();
        for (String database : CatalogRows.databases(client))
            catalogs.put(database, CatalogRows.read(client, database).catalog());
        for (Correction correction : OF_SQL) {
            List<String> names =
                    catalogs.entrySet().stream()
                            .filter(each -> correction.concerns.test(each.getValue()))
                            .map(Map.Entry::getKey)
                            .toList();
            if (!names.isEmpty())
                lines.add("  " + correction.text + " (in " + String.join(", ", names) + ")");
        }
        if (client.tables().stream().anyMatch(table -> table.name().equals(SagaRows.TABLE)))
            lines.add("  a saga's step is denied if it uses an answer that was too large to keep");
        if (catalogs.values().stream()
                        .anyMatch(catalog ->
                                catalog.objects(AccessList.class).stream()
                                        .anyMatch(list -> list.items() != null))
                || client.roles().all().size() > 1)
            lines.add(
                    "  AS OF SYSTEM TIME, feeds and sinks are refused for times before a new grant, except to "
                            + RoleGraph.READ_ALL_HISTORY);
    }

    private static boolean hasVolatileRoutines(SqlCatalog catalog) {
        return catalog.objects(RoutineDefinition.class).stream()
                .anyMatch(routine -> routine.options().volatility() == Volatility.VOLATILE);
    }

    private static boolean hasTables(SqlCatalog catalog) {
        return !catalog.tables().isEmpty();
    }
}
