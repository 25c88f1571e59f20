package io.capstan.sql.layout;

import io.capstan.sql.store.Keyspace;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The names of the keyspaces that SQL creates. A database exists if its keyspace `sql.NAME` does.
/// That keyspace holds the catalog and the tables without a policy.
public final class KeyspaceNames {
    /// The databases that are created when somebody first connects to them.
    public static final List<String> BUILT_IN_DATABASES = List.of("capstan", "postgres");

    private static final String PREFIX = "sql.";
    private static final String POLICY = ".range_";
    private static final String TABLE = ".table_";
    private static final String DIRECTORY = ".directory_";
    private static final Pattern DATABASE_NAME = Pattern.compile("[A-Za-z0-9_-]{1,40}");

    private static final Pattern DRAFT = Pattern.compile("sql\\.\\.draft_(\\d{1,18})_[\\w.]+");

    private KeyspaceNames() {}

    /// Stands for the name of a database while that is being created.
    public static String draft(long unixMicros, long random) {
        return ".draft_" + unixMicros + "_" + Long.toHexString(random);
    }

    /// Empty unless it is the keyspace of a [#draft].
    public static OptionalLong draftedAtMicros(String keyspace) {
        Matcher draft = DRAFT.matcher(keyspace);
        return draft.matches()
                ? OptionalLong.of(Long.parseLong(draft.group(1)))
                : OptionalLong.empty();
    }

    public static boolean isValidDatabaseName(String name) {
        return DATABASE_NAME.matcher(name).matches();
    }

    public static String ofDatabase(String database) {
        return PREFIX + database;
    }

    /// For all range tables with the policy of the table that first had it.
    public static String ofPolicy(String database, int firstTableOid) {
        return PREFIX + database + POLICY + firstTableOid;
    }

    /// For one table that is hashed, has a placement, or has no transactions.
    public static String ofTable(String database, int tableOid) {
        return PREFIX + database + TABLE + tableOid;
    }

    /// For one table with `partitioning = 'directory'`.
    public static String ofDirectory(String database, int number) {
        return PREFIX + database + DIRECTORY + number;
    }

    public static boolean isDirectory(String keyspace) {
        return belongsToSql(keyspace)
                && keyspace.startsWith(DIRECTORY, keyspace.indexOf('.', PREFIX.length()));
    }

    /// Whether several tables may use this keyspace of SQL.
    public static boolean isShared(String keyspace) {
        String suffix = suffix(keyspace);
        return suffix.isEmpty() || suffix.startsWith(POLICY);
    }

    /// Whether it is the one that has the catalog of a database or draft.
    public static boolean isMain(String keyspace) {
        return belongsToSql(keyspace) && keyspace.indexOf('.', PREFIX.length() + 1) < 0;
    }

    /// What follows the database's name in one of its keyspaces; empty for the main one.
    public static String suffix(String keyspace) {
        int dot = keyspace.indexOf('.', PREFIX.length());
        return dot < 0 ? "" : keyspace.substring(dot);
    }

    /// The database that has this keyspace, as its main one or for some of its tables.
    public static Optional<String> databaseOf(String keyspace) {
        if (!belongsToSql(keyspace)) return Optional.empty();
        int end = keyspace.length() - suffix(keyspace).length();
        return Optional.of(keyspace.substring(PREFIX.length(), end))
                .filter(name -> !name.isEmpty());
    }

    public static boolean belongsToSql(String keyspace) {
        return keyspace.startsWith(PREFIX);
    }

    /// The names of the databases that have a keyspace.
    public static List<String> databases(List<Keyspace> keyspaces) {
        return keyspaces.stream()
                .map(Keyspace::name)
                .filter(KeyspaceNames::belongsToSql)
                .map(name -> name.substring(PREFIX.length()))
                .filter(KeyspaceNames::isValidDatabaseName)
                .toList();
    }

    public static boolean hasDatabase(List<Keyspace> keyspaces, String database) {
        String main = ofDatabase(database);
        return isValidDatabaseName(database)
                && keyspaces.stream().anyMatch(keyspace -> keyspace.name().equals(main));
    }
}
