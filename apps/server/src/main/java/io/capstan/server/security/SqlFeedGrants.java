package io.capstan.server.security;

import io.capstan.client.ReadOptions;
import io.capstan.client.net.CapstanClient;
import io.capstan.client.net.CapstanException;
import io.capstan.core.Bytes;
import io.capstan.core.access.Grant;
import io.capstan.core.access.Permissions;
import io.capstan.core.access.Privilege;
import io.capstan.core.access.Roles;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.Refusal;
import io.capstan.core.request.Row;
import io.capstan.core.shard.KeyRange;
import io.capstan.core.time.HybridTime;
import io.capstan.sql.access.FeedRights;
import io.capstan.sql.access.PastRights;
import io.capstan.sql.layout.KeyspaceNames;
import io.capstan.sql.layout.PartitionedKeys;
import io.capstan.sql.layout.StorageKeys;
import io.capstan.sql.parser.Identifiers;
import io.capstan.sql.schema.AccessList;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.table.transaction.DatabaseAccess;
import io.capstan.sql.table.transaction.StoredSettings;
import io.capstan.sqlstore.change.CatalogRows;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Lets a user follow the feed of a SQL table with the grant that `SELECT` needs. A poll names only
/// stored keys, so the node keeps a recent copy of which table has which storage, for the databases
/// that are followed. The catalog's own entries are open to whoever may read something in the
/// database, as `pg_catalog` is.
public final class SqlFeedGrants {
    /// A copy is read again after the first time, and not used after the second.
    private static final long REFRESH_NANOS = 1_000_000_000L;

    private static final long MAX_AGE_NANOS = 5 * REFRESH_NANOS;

    /// Stands for all keys of a directory table's keyspace, which it has for itself.
    private static final int WHOLE_KEYSPACE = 0;

    private record Storage(String keyspace, int id) {}

    /// Storage that was given up stays for a minute, so that its feed can reach its end.
    private record Owner(String grantName, int tableOid, CatalogRows rows, long seenNanos) {}

    private record Copy(
            Map<Storage, Owner> owners, AccessList access, CatalogRows rows, long readNanos) {
        SqlCatalog catalog() {
            return rows.catalog();
        }
    }

    private final Map<String, Copy> copies = new ConcurrentHashMap<>();
    private final Set<String> reading = ConcurrentHashMap.newKeySet();
    private volatile @Nullable CapstanClient client;
    private final Supplier<Roles> roles;

    SqlFeedGrants(Supplier<Roles> roles) {
        this.roles = roles;
    }

    /// Until this is called, only `read` on `*` allows such feeds.
    public void readCatalogsWith(CapstanClient own) {
        client = own;
    }

    /// Whether the poll is of one SQL table's storage or of a catalog, so that [#refusal] decides.
    boolean decides(String keyspace, KeyRange keys) {
        return client != null
                && KeyspaceNames.databaseOf(keyspace).isPresent()
                && (isCatalog(keyspace, keys) || storageOf(keyspace, keys).isPresent());
    }

    Optional<Refusal> refusal(
            String user,
            Permissions permissions,
            String keyspace,
            KeyRange keys,
            HybridTime since) {
        String database = KeyspaceNames.databaseOf(keyspace).orElseThrow();
        if (!isCatalog(keyspace, keys))
            return refusal(
                    user,
                    permissions,
                    database,
                    since,
                    Optional.of(copy ->
                            Optional.ofNullable(
                                    copy.owners().get(storageOf(keyspace, keys).orElseThrow()))));
        return readsSomethingIn(database, permissions)
                ? Optional.empty()
                : refusal(user, permissions, database, since, Optional.empty());
    }

    /// The same for a table by its oid. `known` decides if the table has been dropped since.
    public Optional<Refusal> refusal(
            String user,
            Permissions permissions,
            String database,
            SqlCatalog known,
            int oid,
            HybridTime since) {
        return refusal(
                user,
                permissions,
                database,
                since,
                Optional.of(copy -> {
                    CatalogRows rows =
                            copy.catalog().object(TableDefinition.class, oid).isPresent()
                                    ? copy.rows()
                                    : copy.owners().values().stream()
                                            .filter(owner -> owner.tableOid() == oid)
                                            .map(Owner::rows)
                                            .findFirst()
                                            .orElse(new CatalogRows(known, Map.of()));
                    return Optional.of(ownerOf(database, rows, rows.catalog().table(oid), 0));
                }));
    }

    private static Owner ownerOf(
            String database, CatalogRows rows, TableDefinition table, long now) {
        return new Owner(
                Grant.sqlName(
                        database, rows.catalog().schema(table.schemaOid()).name(), table.name()),
                table.oid(),
                rows,
                now);
    }

    /// Without a `table` it decides about the catalog.
    private Optional<Refusal> refusal(
            String user,
            Permissions permissions,
            String database,
            HybridTime since,
            Optional<Function<Copy, Optional<Owner>>> table) {
        boolean readsByName = readsSomethingIn(database, permissions);
        Copy copy = copyOf(database);
        if (copy == null) return unknownTable();
        FeedRights inDatabase =
                FeedRights.of(user, roles.get(), database, copy.access(), copy.catalog());
        if (!inDatabase.rights().mayConnect())
            return denied(
                    "user "
                            + user
                            + " may not connect to database "
                            + database
                            + "; its owner can run: GRANT CONNECT ON DATABASE "
                            + Identifiers.quote(database)
                            + " TO "
                            + Identifiers.quote(user));
        if (!readsByName && !inDatabase.maySelectAny())
            return denied(
                    "user "
                            + user
                            + " may read no table of database "
                            + database
                            + "; an administrator can run: capstan grant read --table '"
                            + database
                            + "/SCHEMA/TABLE' --to "
                            + user);
        if (table.isEmpty()) return Optional.empty();
        Owner owner = table.get().apply(copy).orElse(null);
        if (owner == null) return unknownTable();
        CatalogRows rows =
                copy.catalog().entry(owner.tableOid()).isPresent() ? copy.rows() : owner.rows();
        FeedRights rights =
                FeedRights.of(user, roles.get(), database, copy.access(), rows.catalog());
        if (rights.isLimitedByPolicies(owner.tableOid()))
            return denied(
                    "row-level security hides rows of "
                            + owner.grantName()
                            + " from user "
                            + user
                            + ", and a feed would show them; follow it as a role with BYPASSRLS");
        Grant needed = Grant.on(Privilege.READ, owner.grantName());
        if (!permissions.include(needed) && !rights.maySelect(owner.tableOid()))
            return denied(Permissions.denial(user, needed));
        return new PastRights(roles.get(), since, rows.writtenBy(since))
                        .mayFollow(rights.rights(), owner.tableOid())
                ? Optional.empty()
                : denied(PastRights.denial(user, owner.grantName()));
    }

    private static Optional<Refusal> unknownTable() {
        return Refusal.refused(
                ErrorCode.NOT_READY,
                "this node does not know which SQL table has these rows; retry");
    }

    private static Optional<Refusal> denied(String why) {
        return Optional.of(new Refusal(ErrorCode.PERMISSION_DENIED, why));
    }

    private static boolean readsSomethingIn(String database, Permissions permissions) {
        return permissions.grants().stream()
                .anyMatch(grant ->
                        grant.tables().startsWith(Grant.sqlName(database) + "/")
                                && grant.includes(Grant.on(Privilege.READ, grant.tables())));
    }

    private static boolean isCatalog(String keyspace, KeyRange keys) {
        return KeyspaceNames.suffix(keyspace).isEmpty()
                && isPrefix(keys, StorageKeys.CATALOG_ENTRIES);
    }

    private static Optional<Storage> storageOf(String keyspace, KeyRange keys) {
        if (KeyspaceNames.isDirectory(keyspace))
            return Optional.of(new Storage(keyspace, WHOLE_KEYSPACE));
        boolean isOfOneId =
                keys.from().length() == StorageKeys.PREFIX_BYTES
                        && isPrefix(keys, keys.from())
                        && keys.from().intAt(0) > 0;
        return isOfOneId
                ? Optional.of(new Storage(keyspace, keys.from().intAt(0)))
                : Optional.empty();
    }

    /// The keys of the table's rows, if this can be the stored key of one of its chunks.
    static Optional<KeyRange> rowsOfChunk(Bytes stored) {
        Bytes key = PartitionedKeys.original(stored);
        int id = key.length() < StorageKeys.PREFIX_BYTES ? 0 : key.intAt(0);
        if (id <= 0 || StorageKeys.ownerOf(id) == id) return Optional.empty();
        Bytes rows = StorageKeys.prefix(StorageKeys.ownerOf(id));
        return Optional.of(new KeyRange(rows, rows.prefixEnd()));
    }

    private static boolean isPrefix(KeyRange keys, Bytes prefix) {
        return keys.from().equals(prefix) && keys.until().equals(prefix.prefixEnd());
    }

    /// It runs on the node's loop, so it never waits for the catalog.
    private @Nullable Copy copyOf(String database) {
        Copy copy = copies.get(database);
        long age = copy == null ? Long.MAX_VALUE : System.nanoTime() - copy.readNanos();
        if (age > REFRESH_NANOS && reading.add(database))
            Thread.ofVirtual().name("sql-feed-grants").start(() -> read(database));
        return age > MAX_AGE_NANOS ? null : copy;
    }

    private void read(String database) {
        long now = System.nanoTime();
        try {
            CapstanClient own = Objects.requireNonNull(client);
            Bytes settings =
                    own.table(KeyspaceNames.ofDatabase(database))
                            .get(StoredSettings.KEY, ReadOptions.at(Consistency.LINEARIZABLE))
                            .map(Row::value)
                            .orElse(null);
            remember(
                    database,
                    DatabaseAccess.in(StoredSettings.decode(settings)),
                    CatalogRows.read(own, database),
                    now);
        } catch (CapstanException unavailable) {
            // The old copy runs out, and the next poll tries again.
        } finally {
            copies.values().removeIf(copy -> now - copy.readNanos() > 60 * REFRESH_NANOS);
            reading.remove(database);
        }
    }

    void remember(String database, AccessList access, CatalogRows rows, long now) {
        Map<Storage, Owner> owners =
                new HashMap<>(
                        copies.getOrDefault(database, new Copy(Map.of(), access, rows, now))
                                .owners());
        owners.values().removeIf(owner -> now - owner.seenNanos() > 60 * REFRESH_NANOS);
        for (TableDefinition table : rows.catalog().tables()) {
            String keyspace = table.storage().keyspace().name();

            owners.put(
                    new Storage(
                            keyspace,
                            KeyspaceNames.isDirectory(keyspace)
                                    ? WHOLE_KEYSPACE
                                    : table.storage().id()),
                    ownerOf(database, rows, table, now));
        }
        copies.put(database, new Copy(owners, access, rows, now));
    }
}
