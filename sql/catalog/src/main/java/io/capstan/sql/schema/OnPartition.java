package io.capstan.sql.schema;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// What a database has chosen for a side that is cut off: which tables continue there with
/// tentative commits, and which columns are stamps. A table's options come before its database's
/// settings.
public final class OnPartition {
    public static final String OPTION = "on_partition";
    public static final String STAMPS_OPTION = "stamps";
    public static final String SETTING = "capstan." + OPTION;
    public static final String STAMPS_SETTING = "capstan." + STAMPS_OPTION;
    public static final String CONTINUE = "continue";
    public static final String REFUSE = "refuse";

    /// Of the entry with the database's choice. It exists as long as any table may continue.
    public static final int OID = 97;

    private static final int STAMPS_OID = 96;

    /// The lines that it adds to a guarantee card.
    public static final String CARD =
            """
              continues   a side that has had no majority for 10 s goes on from its last snapshot, and commits tentatively
              afterwards  each such transaction is applied whole and once, or held whole in capstan_tentative; constraints hold
              beware      both sides can redeem one voucher; a revoked right still works on the side; commits are LOST with its disks
              idle        the database's shards keep their heartbeats, and its sequences skip 56,000 of every 200,000 values\
            """;

    private OnPartition() {}

    /// What follows the card of a keyspace; empty if none of its tables continues.
    public static String cardLines(SqlCatalog catalog, String keyspace) {
        return catalog.tables().stream()
                        .anyMatch(table ->
                                table.storage().keyspace().name().equals(keyspace)
                                        && table.storage().keyspace().transactional()
                                        && continues(catalog, table))
                ? "\n" + CARD
                : "";
    }

    /// How a message begins if the database has the setting, but no journals.
    public static String lacksSides(String database) {
        return "database "
                + database
                + " has on_partition = 'continue', but no sides, so it refuses in a cut";
    }

    public static ObjectComment setting(boolean continues) {
        return ObjectProperty.ON_PARTITION.entry(OID, 0, List.of(continues ? CONTINUE : REFUSE));
    }

    /// `columns` as the user has written them: `updated_at, seen_at`.
    public static ObjectComment stampsSetting(String columns) {
        return ObjectProperty.STAMPS.entry(STAMPS_OID, 0, names(columns));
    }

    /// Whether the database may have journals, so that its sequences leave gaps.
    public static boolean hasSides(SqlCatalog catalog) {
        return catalog.entry(OID).isPresent();
    }

    /// For the tables without a choice of their own.
    public static boolean continues(SqlCatalog catalog) {
        return catalog.entry(OID).equals(Optional.of(setting(true)));
    }

    /// A partition follows its parent.
    public static boolean continues(SqlCatalog catalog, TableDefinition table) {
        return options(catalog, table, OPTION)
                .findFirst()
                .map(CONTINUE::equalsIgnoreCase)
                .orElseGet(() -> continues(catalog));
    }

    /// The tables that have chosen to continue themselves.
    public static List<TableDefinition> continuingTables(SqlCatalog catalog) {
        return catalog.tables().stream()
                .filter(table ->
                        options(catalog, table, OPTION).anyMatch(CONTINUE::equalsIgnoreCase))
                .toList();
    }

    /// The names that are stamps in every table.
    public static List<String> stamps(SqlCatalog catalog) {
        return catalog.entry(STAMPS_OID).stream()
                .flatMap(entry -> ((ObjectComment) entry).text().lines())
                .toList();
    }

    /// The columns that only say when a row was last changed or used. If two sides set one, the
    /// later value stays.
    public static List<String> stamps(SqlCatalog catalog, TableDefinition table) {
        return Stream.concat(
                        stamps(catalog).stream(),
                        options(catalog, table, STAMPS_OPTION)
                                .flatMap(text -> names(text).stream()))
                .toList();
    }

    public static List<String> names(String columns) {
        return Stream.of(columns.split("[,\n]", -1))
                .map(String::strip)
                .filter(name -> !name.isEmpty())
                .toList();
    }

    private static Stream<String> options(SqlCatalog catalog, TableDefinition table, String name) {
        String prefix = name + "=";
        return Stream.concat(Stream.of(table), catalog.ancestors(table).stream())
                .flatMap(each -> ObjectProperty.STORAGE_OPTIONS.of(catalog, each.oid()).stream())
                .filter(option -> option.startsWith(prefix))
                .map(option -> option.substring(prefix.length()));
    }
}
