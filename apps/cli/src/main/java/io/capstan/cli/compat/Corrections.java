package io.capstan.cli.compat;

import io.capstan.client.gateway.GatewayKind;
import io.capstan.client.net.CapstanClient;
import io.capstan.client.net.CapstanException;
import io.capstan.client.saga.wire.SagaRows;
import io.capstan.core.catalog.TableEntry;
import io.capstan.core.consistency.Trait;
import io.capstan.core.format.Feature;
import io.capstan.core.id.TableId;
import io.capstan.sql.access.RoleGraph;
import io.capstan.sql.function.Volatility;
import io.capstan.sql.schema.AccessList;
import io.capstan.sql.schema.DomainDefinition;
import io.capstan.sql.schema.RoutineDefinition;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.schema.StoredText;
import io.capstan.sql.schema.StoredText.Place;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.schema.compat.EarlierRules;
import io.capstan.sqlstore.change.CatalogRows;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;

/// The corrections of releases 0.5 and 0.6 that can refuse or delay a statement, each with the
/// databases of this cluster that it concerns. CHANGELOG.md explains them.
public final class Corrections {
    /// `concerns` tests the catalog of a database.
    private record Correction(String text, Predicate<SqlCatalog> concerns) {}

    private static final List<Correction> OF_SQL_IN_0_5 =
            List.of(
                    new Correction(
                            "after the finish: readers wait for ACCESS EXCLUSIVE locks; TRUNCATE and schema changes wait for open readers",
                            Corrections::hasTables),
                    new Correction(
                            "WHERE CURRENT OF without FOR UPDATE fails if its row may have been replaced",
                            Corrections::hasTables),
                    new Correction(
                            "40001 for a statement that cannot be repeated, and for ON CONFLICT DO NOTHING after its duplicate was deleted",
                            Corrections::hasTables),
                    new Correction(
                            "FOR UPDATE and FOR SHARE of a table without isolation, and its writes above READ COMMITTED, are refused outside a block too",
                            Corrections::hasTablesWithoutLocks),
                    new Correction(
                            "TRUNCATE, DROP COLUMN and filling a new column of an available table wait for all nodes, as does dropping or renaming one in a block that uses it; an overflowed counter gives 22003",
                            catalog ->
                                    catalog.tables().stream().anyMatch(TableDefinition::hasCells)),
                    new Correction(
                            "a commit fails after functions have written for rows that no cursor has fetched",
                            Corrections::hasVolatileRoutines),
                    new Correction(
                            "after the finish: nextval waits for ALTER SEQUENCE, and writers for a change of their view",
                            Corrections::hasTables),
                    new Correction(
                            "a statement fails at once if its majority has been silent for 5 s; DROP ROLE in a block waits for schema changes",
                            _ -> true),
                    new Correction(
                            "above READ COMMITTED, using a replaced, dropped, attached or detached object gives 40001; DETACH PARTITION waits for readers",
                            Corrections::hasTables),
                    new Correction(
                            "in a query with several statements, a routine cannot roll back the earlier ones",
                            Corrections::hasVolatileRoutines),
                    new Correction(
                            "a write of a whole row first reads it at the primary, or linearizably, if its table can",
                            Corrections::hasTablesWithoutLocks),
                    new Correction(
                            "a login fails if its node can neither read the stored settings nor has a copy",
                            Corrections::hasTables),
                    new Correction(
                            "a deferred key is checked before later deferred triggers",
                            Corrections::hasTables),
                    new Correction(
                            "a connection ends with 57P01 once another database takes its database's name",
                            _ -> true),
                    new Correction(
                            "tcp_keepalives_* and tcp_user_timeout take effect, also stored ones; a dropped user's connections end",
                            _ -> true),
                    new Correction(
                            "after the finish: a new function, type or table hides no built-in one",
                            _ -> true),
                    new Correction(
                            "if you upgrade from 0.3 or earlier: until the upgrade is finished, no definition may call a function that 0.4 added",
                            _ -> true),
                    new Correction("new tables inherit their database's placement", _ -> true),
                    new Correction(
                            "after the finish: a database that is created later has PostgreSQL's access rules, and the owners that its dump names must exist",
                            _ -> true),
                    new Correction(
                            "statistics, triggers and policies need USAGE of their table's schema",
                            catalog -> catalog.schemas().size() > 1),
                    new Correction(
                            "after the finish: an empty database gets PostgreSQL's access rules; for an old set-up script, switch on "
                                    + EarlierRules.SETTING
                                    + " after the upgrade",
                            catalog -> !EarlierRules.areOn(catalog)));

    private static final List<Correction> OF_SQL_IN_0_6 =
            List.of(
                    new Correction(
                            "a call with overloads for a domain and for its base type can mean the other one, or be ambiguous",
                            catalog -> !catalog.objects(DomainDefinition.class).isEmpty()),
                    new Correction(
                            "a write that reads a view's columns needs the owner's right to read every column that the view reads",
                            catalog -> !catalog.views().isEmpty()),
                    new Correction(
                            "a policy, check or index that was stored with ROW(...) for a table's whole row misses later columns, and a policy can show hidden rows: create it again after the finish",
                            Corrections::mayHaveWholeRows),
                    new Correction(
                            "while a part of a permanent table uses a temporary object, other sessions get 55006 instead of skipping it",
                            Corrections::hasTables),
                    new Correction(
                            "after the finish: a schema change waits up to 5.5 s for a node that has just failed; with several shards, statements need the first one to answer within 5 s",
                            Corrections::hasTables));

    private static final Set<Place> TEXTS_ON_ROWS =
            Set.of(Place.USING, Place.WITH_CHECK, Place.CHECK, Place.INDEX);

    private record OfTables(String text, Predicate<TableEntry> concerns) {}

    private static final List<OfTables> OF_TABLES_IN_0_5 =
            List.of(
                    new OfTables(
                            "a client whose host answers no packet for a minute is disconnected, and loses its locks",
                            table -> !table.id().equals(TableId.SYSTEM)),
                    new OfTables(
                            "if you use sinks: a missing Kafka topic blocks its sink at once",
                            table -> !table.id().equals(TableId.SYSTEM)),
                    new OfTables(
                            "if you encrypt secrets: a node without the key file refuses new ones",
                            table -> !table.id().equals(TableId.SYSTEM)),
                    new OfTables(
                            "the last damaged copies of a quorum or multi-primary table wait for capstan recover; a restarted replica needs all others for causal reads",
                            table -> table.policy().has(Trait.REQUEST_QUORUMS)),
                    new OfTables(
                            "a saga's step is denied if it uses an answer that was too large to keep",
                            table -> table.name().equals(SagaRows.TABLE)),
                    new OfTables(
                            "a node without the key file refuses new sagas while others encrypt",
                            table -> table.name().equals(SagaRows.TABLE)),
                    new OfTables(
                            "after the finish: dropping a table waits for its commits; a native commit fails after a lost lock on an absent key, or if a row that it checks expires",
                            table ->
                                    !table.id().equals(TableId.SYSTEM)
                                            && table.policy().has(Trait.TRANSACTIONS)),
                    new OfTables(
                            "after the finish: CQL's deletions count toward the limit of their row for gc_grace_seconds; a logged batch needs a common data centre",
                            table -> isOf(table, GatewayKind.CQL)),
                    new OfTables(
                            "PartiQL refuses an ORDER BY that does not follow the key",
                            table -> isOf(table, GatewayKind.DYNAMODB)),
                    new OfTables(
                            "after the finish: a long script holds its Redis database for seconds; rate limits count each command",
                            table -> isOf(table, GatewayKind.REDIS)));

    private Corrections() {}

    /// Those that a cluster from before release 0.6 has yet to meet.
    public static List<String> lines(CapstanClient client, long clusterVersion) {
        List<String> lines =
                new ArrayList<>(
                        List.of(
                                "These corrections can refuse or delay a statement, from the restart on or after `upgrade finish` (CHANGELOG.md has all):"));
        try {
            addTo(lines, client, clusterVersion);
        } catch (CapstanException failure) {
            lines.add("  the list is incomplete: " + failure.getMessage());
        }
        return lines.size() == 1 ? List.of() : lines;
    }

    private static void addTo(List<String> lines, CapstanClient client, long clusterVersion) {
        Map<String, SqlCatalog> catalogs = new TreeMap<>();
        for (String database : CatalogRows.databases(client))
            catalogs.put(database, CatalogRows.read(client, database).catalog());
        addThoseOfSql(lines, OF_SQL_IN_0_6, catalogs);
        if (clusterVersion >= Feature.CURRENT_SQL_RULES.since()) return;
        addThoseOfSql(lines, OF_SQL_IN_0_5, catalogs);
        List<TableEntry> tables = client.tables();
        for (OfTables correction : OF_TABLES_IN_0_5)
            if (tables.stream().anyMatch(correction.concerns)) lines.add("  " + correction.text);
        if (catalogs.values().stream()
                        .anyMatch(catalog ->
                                catalog.objects(AccessList.class).stream()
                                        .anyMatch(list -> list.items() != null))
                || client.roles().all().size() > 1)
            lines.add(
                    "  after the finish: AS OF SYSTEM TIME, feeds and sinks are refused for times before a new grant, except to "
                            + RoleGraph.READ_ALL_HISTORY);
    }

    private static void addThoseOfSql(
            List<String> lines, List<Correction> corrections, Map<String, SqlCatalog> catalogs) {
        for (Correction correction : corrections) {
            List<String> names =
                    catalogs.entrySet().stream()
                            .filter(each -> correction.concerns.test(each.getValue()))
                            .map(Map.Entry::getKey)
                            .toList();
            if (!names.isEmpty())
                lines.add(
                        "  "
                                + correction.text
                                + (names.size() == 1 ? " (database " : " (databases ")
                                + String.join(", ", names)
                                + ")");
        }
    }

    /// Release 0.5 stored the `docs` of `to_jsonb(docs)` as `ROW(id, body)`, which a user may also
    /// have written.
    private static boolean mayHaveWholeRows(SqlCatalog catalog) {
        return catalog.entries().stream()
                .flatMap(entry -> StoredText.in(entry, catalog).stream())
                .anyMatch(text ->
                        TEXTS_ON_ROWS.contains(text.place()) && text.sql().contains("ROW("));
    }

    private static boolean hasVolatileRoutines(SqlCatalog catalog) {
        return catalog.objects(RoutineDefinition.class).stream()
                .anyMatch(routine -> routine.options().volatility() == Volatility.VOLATILE);
    }

    private static boolean hasTables(SqlCatalog catalog) {
        return !catalog.tables().isEmpty();
    }

    private static boolean hasTablesWithoutLocks(SqlCatalog catalog) {
        return catalog.tables().stream()
                .anyMatch(table -> !table.storage().keyspace().transactional());
    }

    private static boolean isOf(TableEntry table, GatewayKind gateway) {
        return table.gateway().filter(gateway.word()::equalsIgnoreCase).isPresent();
    }
}
