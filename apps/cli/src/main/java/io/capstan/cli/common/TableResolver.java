package io.capstan.cli.common;

import io.capstan.client.ReadOptions;
import io.capstan.client.net.CapstanClient;
import io.capstan.client.net.CapstanException;
import io.capstan.client.net.ClusterCatalog;
import io.capstan.core.access.Grant;
import io.capstan.core.access.Privilege;
import io.capstan.core.catalog.RateLimit;
import io.capstan.core.catalog.TableEntry;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.Refusal;
import io.capstan.cql.row.Storage;
import io.capstan.dynamo.table.TableDefinition;
import io.capstan.sql.layout.KeyspaceNames;
import io.capstan.sql.layout.StoredTableNames;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sqlstore.NamedSqlTable;
import io.capstan.sqlstore.SqlTableNames;
import io.capstan.sqlstore.change.SqlTableName;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Pattern;

/// Finds a table by any name that a command prints: that of the stored table, that of a SQL table
/// ([NamedSqlTable]), or the one under which a gateway's table is granted.
///
/// Invariants
/// 1. The name of a stored table means that table, and so does every name without a dot or a slash.
/// 2. A name that fits several tables is refused.
/// 3. No command changes more than the table that was named.
public final class TableResolver {
    private static final ReadOptions NEWEST =
            ReadOptions.at(Consistency.LINEARIZABLE).orElse(Consistency.EVENTUAL);

    /// What a command does with the stored table.
    public enum Use {
        /// Shows its policy or shards, or saves it. It may hold other SQL tables too.
        INSPECT,
        /// Changes its policy or shards, or prints its rows. It must hold no other table.
        AS_A_WHOLE,
        /// Sets a lasting rule for it. No other table may join it later either.
        FROM_NOW_ON,
        /// Writes rows or drops it, which its front end would not know of. That needs the stored
        /// name.
        OVERWRITE
    }

    private record Stored(String name, boolean holdsOthers) {}

    private final CapstanClient client;

    /// Once the catalog's leader has not answered, asking it again would use up the deadline.
    private boolean lacksMajority;

    public TableResolver(CapstanClient client) {
        this.client = client;
    }

    /// Calls `lookup` with the typed name, and if that finds no table, with the stored one.
    public <T> T open(String typed, Use use, Function<String, T> lookup) {
        if (typed.contains("/")) return lookup.apply(storedName(typed, use));
        try {
            return lookup.apply(typed);
        } catch (CapstanException missing) {
            // Without a majority, the lookup cannot tell that a name is missing.
            lacksMajority |= missing.is(ErrorCode.NO_LEADER);
            if (!missing.is(ErrorCode.UNKNOWN_TABLE) && !lacksMajority) throw missing;
            String stored = storedName(typed, use);
            if (stored.equals(typed)) throw lacksMajority ? missing : withSqlPaths(typed, missing);
            return lookup.apply(stored);
        }
    }

    private CapstanException withSqlPaths(String typed, CapstanException missing) {
        List<String> paths;
        try {
            paths = pathsOf(typed);
        } catch (CapstanException _) {
            return missing;
        }
        if (paths.isEmpty()) return missing;
        return CapstanException.refused(
                new Refusal(
                                ErrorCode.UNKNOWN_TABLE,
                                "there is no table '"
                                        + typed
                                        + "'; for SQL's table, write "
                                        + String.join(" or ", paths))
                        .because(Refusal.Reason.MISSPELLED, paths.getFirst()));
    }

    /// The typed name itself, unless it is another name of a table.
    public String storedName(String typed, Use use) {
        if (!typed.contains(".") && !typed.contains("/")) return typed;
        List<String> all = storedNames();
        if (all.contains(typed)) return typed;
        return ofGateway(typed, all)
                .or(() -> ofSql(typed, all))
                .map(stored -> allowed(typed, stored, use))
                .orElse(typed);
    }

    /// The path of the one SQL table that a stored table holds; any other name as it is.
    public String sqlPath(String typed) {
        return sqlPath(typed, sqlTables(StoredTableNames.databaseOf(typed).stream().toList()));
    }

    /// The same among these tables, such as those of a backup.
    public static String sqlPath(String typed, List<NamedSqlTable> tables) {
        return onlyOne(typed, pathsIn(typed, tables)).orElse(typed);
    }

    /// What the definitions of available SQL tables add to the card of a stored table.
    public String cardLines(TableEntry stored) {
        return SqlTableNames.cardLines(client, stored.name(), options());
    }

    private static List<String> pathsIn(String stored, List<NamedSqlTable> tables) {
        return tables.stream()
                .filter(table -> table.keyspace().equals(stored))
                .map(NamedSqlTable::path)
                .toList();
    }

    /// The paths of all SQL tables in a stored table, which may be named as `status` lists it.
    /// `sql.NAME` is the whole database. Any other name stays as it is.
    public List<String> sqlPaths(String typed) {
        if (!isStoredNameOfSql(typed)) return List.of(typed);
        String stored = storedName(typed, Use.INSPECT);
        List<NamedSqlTable> tables = sqlTables(KeyspaceNames.databaseOf(stored).stream().toList());
        List<String> paths =
                KeyspaceNames.suffix(stored).isEmpty()
                        ? tables.stream().map(NamedSqlTable::path).toList()
                        : pathsIn(stored, tables);
        return paths.isEmpty() ? List.of(typed) : paths;
    }

    /// Whether it looks like the name of one of SQL's stored tables, or like a list of paths.
    public static boolean isStoredNameOfSql(String typed) {
        return StoredTableNames.databaseOf(typed).isPresent()
                || typed.matches("sql\\.[\\w-]+|[\\w-]+/[^/]+/[^/]+,[\\w-]+/.+");
    }

    /// The name under which grants know the table. A grant can precede its table, so every name
    /// that can be granted stays as it is.
    public String grantedName(String typed) {
        if (typed.isEmpty() || Grant.on(Privilege.READ, typed).problem().isEmpty()) return typed;
        Optional<String> database = KeyspaceNames.databaseOf(typed);
        if (database.map(KeyspaceNames::ofDatabase).equals(Optional.of(typed))
                && !typed.contains("*"))
            throw CapstanException.refused(
                    ErrorCode.MALFORMED,
                    "%s stands for several tables; name one as %2$s/SCHEMA/TABLE, or all as %2$s/*"
                            .formatted(typed, database.orElseThrow()));
        return onlyOne(typed, pathsOf(typed))
                .or(() -> onlyOne(typed, sqlPaths(typed)))
                .orElse(typed);
    }

    /// The paths of the SQL tables that have this name, however short it is.
    public List<String> pathsOf(String typed) {
        return sqlTables(databasesFor(typed, storedNames())).stream()
                .filter(table -> table.isNamed(typed))
                .map(NamedSqlTable::path)
                .toList();
    }

    /// Those of these names in a SQL database that mean available tables.
    public List<String> availableAmong(String database, Collection<String> names) {
        Optional<SqlCatalog> catalog = catalog(database);
        return names.stream()
                .filter(name ->
                        catalog.flatMap(SqlTableName.parse(name)::findIn)
                                .filter(table -> table.hasCells())
                                .isPresent())
                .toList();
    }

    /// Whether SQL has a table, view or sequence there.
    public boolean exists(SqlPath path) {
        return catalog(path.database())
                .flatMap(its ->
                        its.schema(path.name().schema())
                                .flatMap(schema -> its.relation(schema.oid(), path.name().table())))
                .isPresent();
    }

    /// The name that a rate limit takes. One that covers a stored table stays as it is: that of a
    /// CQL table also covers its indexes, and outlasts a `TRUNCATE`.
    public String limitedName(String typed) {
        var limit = new RateLimit(typed, "", 0);
        return !typed.matches(".*[./].*") || storedNames().stream().anyMatch(limit::covers)
                ? typed
                : storedName(typed, Use.FROM_NOW_ON);
    }

    /// For feeds and sinks, which read both kinds: the path of a SQL table, or the name of a stored
    /// one. With a `database`, only SQL tables are meant, and SQL's own names stay as they are.
    public String sourceOfChanges(String database, String typed) {
        if (!database.isEmpty()) return sqlPath(typed);
        if (!typed.contains(".") || SqlPath.parse(typed).isPresent()) return typed;
        List<String> all = storedNames();
        if (all.contains(typed)) return typed;
        return ofGateway(typed, all)
                .map(stored -> allowed(typed, stored, Use.AS_A_WHOLE))
                .or(() -> find(sqlTables(databasesFor(typed, all)), typed).map(NamedSqlTable::path))
                .orElse(typed);
    }

    private List<NamedSqlTable> sqlTables(List<String> databases) {
        List<NamedSqlTable> tables = new ArrayList<>();
        for (String database : databases)
            catalog(database).ifPresent(its -> tables.addAll(NamedSqlTable.in(database, its)));
        return tables;
    }

    /// Whether the stored table may have the rows of the table that grants name so.
    public static boolean holds(String stored, String granted) {
        if (stored.equals(granted)) return true;
        if (granted.startsWith(TableDefinition.PREFIX))
            return stored.equals(
                    TableDefinition.storageName(
                            granted.substring(TableDefinition.PREFIX.length())));
        return granted.startsWith(Storage.PREFIX)
                && stored.matches(Pattern.quote(Storage.shortened(granted)) + "\\.\\p{XDigit}{8}");
    }

    private List<String> storedNames() {
        ClusterCatalog catalog = client.catalog(options());
        List<String> names = catalog.tables().stream().map(TableEntry::name).toList();
        lacksMajority |= catalog.isFallback();
        return names;
    }

    private ReadOptions options() {
        return lacksMajority ? ReadOptions.at(Consistency.EVENTUAL) : NEWEST;
    }

    /// An old catalog may lack a stored table that has a short name of SQL's as its own.
    private Optional<NamedSqlTable> find(List<NamedSqlTable> tables, String typed) {
        Optional<NamedSqlTable> found = NamedSqlTable.find(tables, typed);
        if (found.isEmpty() || !lacksMajority || typed.contains("/")) return found;
        throw CapstanException.refused(
                ErrorCode.NO_LEADER,
                "cannot tell what '%s' means: the catalog's leader did not answer; for SQL's table, write %s"
                        .formatted(typed, found.get().path()));
    }

    private static Optional<Stored> ofGateway(String typed, List<String> all) {
        // The beginning of a long name may be that of another table.
        boolean isUncertain =
                typed.startsWith(Storage.PREFIX) && !Storage.shortened(typed).equals(typed);
        return onlyOne(typed, all.stream().filter(name -> holds(name, typed)).toList())
                .map(name -> new Stored(name, isUncertain));
    }

    private Optional<Stored> ofSql(String typed, List<String> all) {
        List<NamedSqlTable> tables = new ArrayList<>();
        for (String database : databasesFor(typed, all)) {
            SqlCatalog catalog = catalog(database).orElse(null);
            if (catalog == null) continue;
            // `status` names a stored table after all that it holds.
            for (var listed : StoredTableNames.of(database, catalog).entrySet())
                if (listed.getValue().equals(typed))
                    return Optional.of(new Stored(listed.getKey(), false));
            tables.addAll(NamedSqlTable.in(database, catalog));
        }
        return find(tables, typed)
                .map(NamedSqlTable::keyspace)
                .map(keyspace ->
                        new Stored(
                                keyspace,
                                KeyspaceNames.suffix(keyspace).isEmpty()
                                        || tables.stream()
                                                        .filter(each ->
                                                                each.keyspace().equals(keyspace))
                                                        .count()
                                                > 1));
    }

    private static List<String> databasesFor(String typed, List<String> all) {
        return all.stream()
                .flatMap(name -> KeyspaceNames.databaseOf(name).stream())
                .distinct()
                .filter(database -> !typed.contains("/") || typed.startsWith(database + "/"))
                .toList();
    }

    /// Empty if it is gone, or the user may not read it.
    private Optional<SqlCatalog> catalog(String database) {
        try {
            return Optional.of(SqlTableNames.catalog(client, database, options()));
        } catch (CapstanException failure) {
            if (failure.is(ErrorCode.PERMISSION_DENIED) || failure.is(ErrorCode.UNKNOWN_TABLE))
                return Optional.empty();
            throw failure;
        }
    }

    private static Optional<String> onlyOne(String typed, List<String> found) {
        if (found.size() <= 1) return found.stream().findFirst();
        throw CapstanException.refused(
                ErrorCode.MALFORMED,
                "'"
                        + typed
                        + "' stands for several tables; choose from "
                        + String.join(", ", found));
    }

    private static String allowed(String typed, Stored stored, Use use) {
        boolean isAllowed =
                switch (use) {
                    case INSPECT -> true;
                    case AS_A_WHOLE -> !stored.holdsOthers;
                    case FROM_NOW_ON -> !stored.holdsOthers && !KeyspaceNames.isShared(stored.name);
                    case OVERWRITE -> false;
                };
        if (isAllowed) return stored.name;
        throw CapstanException.refused(
                ErrorCode.MALFORMED,
                typed
                        + " is stored in "
                        + stored.name
                        + (use == Use.OVERWRITE
                                ? ", and this command would bypass its schema; use SQL or the table's gateway"
                                : ", which can hold other tables too; name "
                                        + stored.name
                                        + " to mean them all"));
    }
}
