package io.capstan.sql.table.transaction;

import io.capstan.sql.schema.DatabaseLocale;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.store.KvDatabase;
import io.capstan.sql.store.KvException;
import io.capstan.sql.store.KvTransaction;
import java.util.List;
import java.util.Optional;

/// Stores the locale of a database. Statements go by its catalog entry. A copy lies among the
/// [StoredSettings], which logins and `pg_database` read without the catalog.
public final class StoredLocale {
    /// No role can have this name.
    public static final String ROLE = "/locale";

    private StoredLocale() {}

    public static DatabaseLocale in(List<StoredSettings.Entry> entries) {
        List<String> values =
                entries.stream()
                        .filter(entry -> entry.role().equals(ROLE))
                        .map(StoredSettings.Entry::value)
                        .toList();
        return values.isEmpty()
                ? DatabaseLocale.CODE_POINTS
                : new DatabaseLocale(values.get(0), values.get(1), values.get(2));
    }

    /// Empty if the database is down.
    public static Optional<DatabaseLocale> readAtHand(KvDatabase store, String database) {
        var place = new StoredSettings(database);
        try {
            return Optional.of(
                    in(
                            place.existsIn(store.keyspacesAtHand())
                                    ? place.readAtHand(store)
                                    : List.of()));
        } catch (KvException _) {
            return Optional.empty();
        }
    }

    /// For the draft of a [DatabaseCreation].
    public static void write(Database database, DatabaseLocale locale) {
        database.runSeparately(separate -> {
            SqlCatalog found =
                    database.readCatalog(
                            separate,
                            new CatalogLock(database, separate, new UndoLog()).acquireVersion());
            if (DatabaseLocale.of(found).equals(locale)) return;
            var _ = CatalogDifference.write(database, separate, found, found.with(locale));
            writeCopy(database, separate, locale);
        });
    }

    static void writeCopy(Database database, KvTransaction transaction, DatabaseLocale locale) {
        if (locale.equals(DatabaseLocale.CODE_POINTS)) return;
        new StoredSettings(database.name())
                .change(
                        transaction,
                        entries ->
                                entries.addAll(
                                        List.of(
                                                new StoredSettings.Entry(
                                                        ROLE, "lc_collate", locale.sortLocale()),
                                                new StoredSettings.Entry(
                                                        ROLE, "lc_ctype", locale.characterLocale()),
                                                new StoredSettings.Entry(
                                                        ROLE, "icu_locale", locale.icuLocale()))));
    }
}
