package io.capstan.sql.ddl;

import io.capstan.core.format.Feature;
import io.capstan.core.locality.Placement;
import io.capstan.sql.ddl.compat.KeyValueNames;
import io.capstan.sql.error.Notice;
import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.layout.BucketStarts;
import io.capstan.sql.layout.HeldTotals;
import io.capstan.sql.layout.KeyspaceNames;
import io.capstan.sql.schema.AccessList;
import io.capstan.sql.schema.CatalogEntry;
import io.capstan.sql.schema.DatabaseLocale;
import io.capstan.sql.schema.OnPartition;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.schema.compat.PublicKeyValueTables;
import io.capstan.sql.store.KvDatabase;
import io.capstan.sql.store.KvException;
import io.capstan.sql.syntax.Ddl;
import io.capstan.sql.table.transaction.Database;
import io.capstan.sql.table.transaction.DatabaseAccess;
import io.capstan.sql.table.transaction.DatabaseCreation;
import io.capstan.sql.table.transaction.DatabaseRename;
import io.capstan.sql.table.transaction.DatabaseTemplate;
import io.capstan.sql.table.transaction.StoredLocale;
import io.capstan.sql.tentative.HeldTransactions;
import io.capstan.sql.tentative.JournalRemoval;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;

/// CREATE, DROP and ALTER DATABASE ... RENAME. They change keyspaces, so no rollback undoes them.
record Databases(SchemaEdit edit) {
    /// After this time the cleaner takes a copy of a template for abandoned, and its statement
    /// fails.
    private static final Duration MAX_COPY_TIME = Duration.ofHours(6);

    void create(Ddl.CreateDatabase create) {
        String name = create.name();
        DatabaseOptions.check(create.options());
        Optional<AccessList> owner = new Owners(edit).ofNewDatabase(create.options());
        requireValid(name);
        if (exists(name)) throw DatabaseRename.duplicate(name);
        finishDrops();
        new JournalRemoval(edit.database().named(name)).requireNoneLeft();
        DatabaseLocale locale = DatabaseOptions.locale(create.options());
        Optional<String> template = create.template();
        if (template.isPresent()) {
            copy(template.get(), create, owner);
            return;
        }
        boolean hasLanguage = locale.collation() != null;
        if (hasLanguage)
            edit.database().store().require(Feature.DATABASE_LOCALES, "a database with a locale");
        KvDatabase store = edit.database().store();
        boolean needsSetting =
                !PublicKeyValueTables.areOffByDefault(store)
                        && edit.allows(Feature.KEY_VALUE_SCHEMA);
        if (!hasLanguage && !needsSetting && owner.isEmpty())
            DatabaseCreation.runWithoutDraft(store, name);
        else
            createFromDraft(
                    name,
                    owner,
                    Duration.ZERO,
                    draft -> {
                        if (hasLanguage) StoredLocale.write(draft, locale);
                        if (needsSetting)
                            DatabaseCreation.addEntry(draft, PublicKeyValueTables.OFF);
                    });
    }

    private void createFromDraft(
            String name, Optional<AccessList> owner, Duration extraTime, Consumer<Database> fill) {
        DatabaseCreation.run(
                edit.database(),
                name,
                edit.context().functions().randomLong(),
                extraTime,
                draft -> {
                    fill.accept(draft);
                    owner.ifPresent(list ->
                            new DatabaseAccess(draft.name()).changeSeparately(draft, _ -> list));
                });
    }

    private void copy(String source, Ddl.CreateDatabase create, Optional<AccessList> owner) {
        if (!exists(source))
            throw SqlErrors.of(
                    SqlState.INVALID_CATALOG_NAME,
                    "template database \"%s\" does not exist",
                    source);
        KvDatabase store = edit.database().store();
        store.require(Feature.DATABASE_TEMPLATES, "CREATE DATABASE with a template");
        if (KeyspaceNames.BUILT_IN_DATABASES.contains(source)) Database.create(store, source);
        try (var template = new DatabaseTemplate(edit.database(), source)) {
            SqlCatalog catalog = template.readCatalog();
            catalog.tables().forEach(Databases::requireCopyable);
            DatabaseOptions.requireLocale(create.options(), DatabaseLocale.of(catalog));
            createFromDraft(
                    create.name(),
                    owner,
                    MAX_COPY_TIME,
                    draft -> {
                        createKeyspaces(source, catalog, draft);
                        template.copyTo(draft, create.name(), differencesOfCopy(catalog));
                    });
        }
    }

    /// A copy is a new database, whatever its template does with the key-value tables.
    private List<CatalogEntry> differencesOfCopy(SqlCatalog template) {
        return edit.allows(Feature.KEY_VALUE_SCHEMA)
                        || PublicKeyValueTables.areOffByDefault(edit.database().store())
                ? KeyValueNames.movedOutOfPublic(edit.context().names().with(template))
                : List.of();
    }

    private static void requireCopyable(TableDefinition table) {
        if (table.storage().keyspace().transactional() && !table.storage().isDirectory()) return;
        throw SqlException.unsupported("a template with table \"" + table.name() + '"')
                .withDetail(
                        "A snapshot includes neither tables without isolation nor the entries of a directory.")
                .withHint("Restore a backup of the database under the new name instead.");
    }

    private void createKeyspaces(String source, SqlCatalog catalog, Database draft) {
        KvDatabase store = draft.store();
        Placement ofDatabase = store.shards().placement(KeyspaceNames.ofDatabase(source));
        if (!ofDatabase.isNone()) store.shards().place(draft.keyspace(), ofDatabase.options());
        Set<String> created = new TreeSet<>(List.of(""));
        for (TableDefinition table : catalog.tables()) {
            String keyspace = table.storage().keyspace().name();
            if (created.add(KeyspaceNames.suffix(keyspace)))
                store.createKeyspace(
                        draft.keyspace() + KeyspaceNames.suffix(keyspace),
                        TableOptions.of(table.storage().options()).stored(edit).options(),
                        store.shards().placement(keyspace),
                        Optional.empty());
        }
        BucketStarts.of(catalog.tables())
                .forEach((keyspace, keys) ->
                        store.shards()
                                .splitAll(
                                        draft.keyspace() + KeyspaceNames.suffix(keyspace),
                                        keys,
                                        draft.waitLimit()));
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
        if (edit.context().hasSlots(name))
            throw SqlErrors.of(
                            SqlState.OBJECT_IN_USE, "database \"%s\" has replication slots", name)
                    .withHint(
                            "A slot cannot follow its database to another name. Drop them first.");
        finishDrops();
        boolean hadSides = removeJournals(name, newName);
        if (KeyspaceNames.BUILT_IN_DATABASES.contains(name))
            Database.create(edit.database().store(), name);
        DatabaseRename.run(edit.database(), name, newName);
        if (hadSides) createJournals(newName);
    }

    /// A journal has the name of its database. If the rename fails after this, the nodes create
    /// them again, as after a restore. Returns whether there were any.
    private boolean removeJournals(String name, String newName) {
        var ofNewName = new JournalRemoval(edit.database().named(newName));
        if (!exists(newName)) ofNewName.requireNoneLeft();
        else if (!ofNewName.sides().isEmpty()) throw DatabaseRename.duplicate(newName);
        var journals = new JournalRemoval(edit.database().named(name));
        if (journals.sides().isEmpty()) return false;
        if (exists(newName) && !KeyspaceNames.BUILT_IN_DATABASES.contains(newName))
            throw DatabaseRename.duplicate(newName);
        journals.ofAllSides();
        return true;
    }

    /// The rename has taken effect, so it must not fail any more.
    private void createJournals(String name) {
        try {
            edit.database().store().sides().createJournals(name);
        } catch (KvException failure) {
            edit.notice(
                    Notice.warning(
                            SqlState.WARNING,
                            "database \""
                                    + name
                                    + "\" lacks sides until you set "
                                    + OnPartition.SETTING
                                    + " again: "
                                    + failure.getMessage()));
        }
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
        new JournalRemoval(edit.database().named(name)).ofAllSides();
        edit.context().dropSlotsOf(name);
        HeldTotals held = heldIn(name);
        if (!Database.drop(
                edit.database().store(), name, edit.context().functions().randomLong())) {
            edit.failUnless(ifExists, DatabaseRename.undefined(name));
            return;
        }
        if (held.count() > 0)
            edit.notice(
                    Notice.warning(
                            SqlState.WARNING,
                            "database \""
                                    + name
                                    + "\" was dropped with "
                                    + held.describe()
                                    + " in capstan_tentative"));
    }

    /// A database whose shards are lost can still be dropped.
    private HeldTotals heldIn(String name) {
        try {
            return HeldTransactions.totalsAtHand(edit.database().named(name));
        } catch (KvException _) {
            return HeldTotals.decode(null);
        }
    }

    /// The sessions of a database whose drop was interrupted may still reach it. That must end
    /// before another database gets its name.
    private void finishDrops() {
        DatabaseCreation.dropAbandonedDrafts(edit.database().store(), edit.database().unixMicros());
    }

    private boolean exists(String name) {
        return KeyspaceNames.BUILT_IN_DATABASES.contains(name)
                || KeyspaceNames.databases(edit.database().store().keyspaces()).contains(name);
    }
}
