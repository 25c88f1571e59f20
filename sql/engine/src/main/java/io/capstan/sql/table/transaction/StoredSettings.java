package io.capstan.sql.table.transaction;

import io.capstan.core.Bytes;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.layout.KeyspaceNames;
import io.capstan.sql.layout.StorageKeys;
import io.capstan.sql.store.Keyspace;
import io.capstan.sql.store.KvDatabase;
import io.capstan.sql.store.KvTransaction;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The settings that ALTER DATABASE and ALTER ROLE have stored for one database, or for all.
///
/// Those of a database are one row in its main keyspace, so they are dropped, renamed, saved and
/// restored with it. The row is no part of the catalog, and earlier releases never read it. Those
/// for all databases are the same row in a keyspace of their own. It is created with the first one,
/// so that until then a connection depends on no other keyspace than its database's.
///
/// @param database null for all databases
public record StoredSettings(@Nullable String database) {
    public static final Bytes KEY = StorageKeys.SETTINGS;

    /// No database can have a keyspace of this name.
    private static final String FOR_ALL_DATABASES = "sql..role_settings";

    /// The size of the row, which every new connection reads. Beyond it, a change fails with 53400.
    private static final int MAX_BYTES = 256 << 10;

    /// `role` is empty for all roles.
    public record Entry(String role, String name, String value) {}

    /// Every place that can hold settings now.
    public static List<StoredSettings> all(KvDatabase store) {
        List<StoredSettings> all = new ArrayList<>();
        var shared = new StoredSettings(null);
        List<Keyspace> keyspaces = store.keyspacesAtHand();
        if (shared.existsIn(keyspaces)) all.add(shared);
        for (String database : KeyspaceNames.databases(keyspaces))
            all.add(new StoredSettings(database));
        return all;
    }

    public String keyspace() {
        return database == null ? FOR_ALL_DATABASES : KeyspaceNames.ofDatabase(database);
    }

    public boolean existsIn(List<Keyspace> keyspaces) {
        return keyspaces.stream().map(Keyspace::name).anyMatch(keyspace()::equals);
    }

    /// Creates the keyspace unless it exists.
    public void create(KvDatabase store) {
        store.createKeyspace(keyspace(), Collections.singletonMap("partitioning", "range"));
    }

    /// Needs no majority.
    public List<Entry> readAtHand(KvDatabase store) {
        return decode(store.getNewestAtHand(keyspace(), StorageKeys.SETTINGS));
    }

    public List<Entry> read(SqlTransaction transaction) {
        return decode(
                transaction
                        .verifier()
                        .<@Nullable Bytes>read(
                                store -> store.get(keyspace(), StorageKeys.SETTINGS)));
    }

    public void change(SqlTransaction transaction, Consumer<List<Entry>> edit) {
        change(transaction.store(), edit);
    }

    /// Removes the entries of these roles, in a transaction of its own that `through` runs.
    public void forgetRoles(Collection<String> roles, Database through) {
        through.runSeparately(separate -> {
            if (decode(separate.get(keyspace(), StorageKeys.SETTINGS)).stream()
                    .anyMatch(entry -> roles.contains(entry.role())))
                change(separate, all -> all.removeIf(entry -> roles.contains(entry.role())));
        });
    }

    void change(KvTransaction transaction, Consumer<List<Entry>> edit) {
        Bytes key = StorageKeys.SETTINGS;
        List<Entry> entries =
                decode(transaction.lock(keyspace(), key, KvTransaction.LockMode.EXCLUSIVE));
        edit.accept(entries);
        if (entries.isEmpty()) transaction.delete(keyspace(), key);
        else transaction.put(keyspace(), key, encode(entries));
    }

    private static Bytes encode(List<Entry> entries) {
        WireWriter out = new WireWriter().varint(entries.size());
        for (Entry entry : entries) out.text(entry.role()).text(entry.name()).text(entry.value());
        if (out.size() <= MAX_BYTES) return out.take();
        throw SqlErrors.of(
                        SqlState.CONFIGURATION_LIMIT_EXCEEDED,
                        "stored settings can have at most %s bytes for each database",
                        MAX_BYTES)
                .withHint("Reset some; pg_db_role_setting lists them.");
    }

    /// Ignores bytes at the end, where a later format may add to it.
    public static List<Entry> decode(@Nullable Bytes row) {
        List<Entry> entries = new ArrayList<>();
        if (row == null) return entries;
        var in = new WireReader(row);
        for (int left = in.count(); left > 0; left--)
            entries.add(new Entry(in.text(), in.text(), in.text()));
        return entries;
    }
}
