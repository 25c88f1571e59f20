package io.capstan.sql.ddl;

import io.capstan.core.format.Feature;
import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.layout.KeyspaceNames;
import io.capstan.sql.schema.AccessList;
import io.capstan.sql.schema.DatabaseLocale;
import io.capstan.sql.store.KvDatabase;
import io.capstan.sql.syntax.Ddl;
import io.capstan.sql.table.transaction.Database;
import io.capstan.sql.table.transaction.DatabaseAccess;
import io.capstan.sql.table.transaction.DatabaseCreation;
import io.capstan.sql.table.transaction.DatabaseRename;
import io.capstan.sql.table.transaction.StoredLocale;
import java.util.Optional;

/// CREATE, DROP and ALTER DATABASE ... RENAME. They change keyspaces, so no rollback undoes them.
record Databases(SchemaEdit edit) {
    void create(Ddl.CreateDatabase create) {
        String name = create.name();
        DatabaseOptions.check(create.options());
        Optional<AccessList> owner = new Owners(edit).ofNewDatabase(create.options());
        requireValid(name);
        if (exists(name)) throw DatabaseRename.duplicate(name);
        DatabaseLocale locale = DatabaseOptions.locale(create.options());
        boolean hasLanguage = locale.collation() != null;
        if (hasLanguage)
            edit.database().store().require(Feature.DATABASE_LOCALES, "a database with a locale");
        if (!hasLanguage && owner.isEmpty()) {
            Database.create(edit.database().store(), name);
            return;
        }
        DatabaseCreation.run(
                edit.database(),
                name,
                edit.context().functions().randomLong(),
                draft -> {
                    if (hasLanguage) StoredLocale.write(draft, locale);
                    owner.ifPresent(list ->
                            new DatabaseAccess(draft.name()).changeSeparately(draft, _ -> list));
                });
    }

    void rename(String name, String newName) {
        if (!exists(name)) throw DatabaseRename.undefined(name);
        if (name.equals(newName)) throw DatabaseRename.duplicate(name);
        if (name.equals(edit.database().name()))
            throw new SqlException(
                            SqlState.FEATURE_NOT_SUPPORTED, "current database cannot be renamed")
                    .withHint("Connect to another one, such as \"postgres\".");
        // The statement holds the lock on this database's catalog.
        if (newName.equals(edit.database().name())) throw DatabaseRename.duplicate(newName);
        requireValid(newName);
        if (KeyspaceNames.BUILT_IN_DATABASES.contains(name))
            Database.create(edit.database().store(), name);
        DatabaseRename.run(edit.database(), name, newName);
    }

    private static void requireValid(String name) {
        if (!KeyspaceNames.isValidDatabaseName(name))
            throw SqlErrors.of(SqlState.INVALID_NAME, "invalid database name \"%s\"", name)
                    .withHint("Use at most 40 ASCII letters, digits, '_' and '-'.");
    }

    /// Before the statement locks the catalog of the `current` database, where others would wait
    /// too.
    static void awaitBackups(Database current, Ddl.Drop drop) {
        KvDatabase store = current.store();
        if (KeyspaceNames.databases(store.keyspaces()).contains(drop.names().getFirst().name()))
            store.awaitBackups(current.waitLimit());
    }

    void drop(String name, boolean ifExists) {
        if (!exists(name)) {
            edit.failUnless(ifExists, DatabaseRename.undefined(name));
            return;
        }
        if (name.equals(edit.database().name()))
            throw new SqlException(
                    SqlState.OBJECT_IN_USE, "cannot drop the currently open database");
        if (KeyspaceNames.BUILT_IN_DATABASES.contains(name))
            throw SqlException.unsupported("dropping the built-in database \"" + name + "\"");
        Database.drop(edit.database().store(), name);
    }

    private boolean exists(String name) {
        return KeyspaceNames.BUILT_IN_DATABASES.contains(name)
                || KeyspaceNames.databases(edit.database().store().keyspaces()).contains(name);
    }
}
