package io.capstan.server.security;

import io.capstan.core.Bytes;
import io.capstan.core.access.Permissions;
import io.capstan.core.access.RoleTimes;
import io.capstan.core.access.Roles;
import io.capstan.core.catalog.CatalogKeys;
import io.capstan.core.secret.AccessKey;
import io.capstan.core.time.HybridTime;
import io.capstan.core.wire.RoleCodec;
import io.capstan.node.catalog.Catalog;
import io.capstan.sql.access.PastRights;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/// The roles in this node's copy of the catalog. The host updates them; any thread reads them.
public final class RoleCache {
    private record Snapshot(
            Optional<Bytes> row,
            Roles roles,
            Map<String, Optional<Permissions>> byUser,
            Map<String, AccessKey> keys,
            HybridTime latestGain,
            Map<String, HybridTime> created) {
        Snapshot(Optional<Bytes> row) {
            this(row, RoleCodec.decodeAll(row));
        }

        Snapshot(Optional<Bytes> row, Roles roles) {
            this(
                    row,
                    roles,
                    new ConcurrentHashMap<>(),
                    AccessKey.in(roles),
                    RoleTimes.latest(roles),
                    new ConcurrentHashMap<>());
        }

        Optional<Permissions> permissions(String user) {
            return roles.user(user).map(_ -> roles.permissions(user));
        }
    }

    private volatile Snapshot snapshot = new Snapshot(Optional.empty());
    private volatile boolean loaded;
    private long catalogChanges;

    RoleCache() {}

    void update(Catalog catalog) {
        if (loaded && catalog.changes() == catalogChanges) return;
        catalogChanges = catalog.changes();
        Optional<Bytes> row = catalog.row(CatalogKeys.ROLES);
        if (!row.equals(snapshot.row())) snapshot = new Snapshot(row);
        loaded = catalog.version() > 0;
    }

    boolean isLoaded() {
        return loaded;
    }

    public Roles current() {
        return snapshot.roles();
    }

    public Collection<AccessKey> accessKeys() {
        return snapshot.keys().values();
    }

    /// Empty also if its user cannot log in.
    public Optional<AccessKey> accessKey(String id) {
        Snapshot now = snapshot;
        return Optional.ofNullable(now.keys().get(id))
                .filter(key -> now.roles().user(key.user()).isPresent());
    }

    /// The permissions of a user who has logged in; empty if it no longer can.
    public Optional<Permissions> permissions(String user) {
        Snapshot now = snapshot;
        return now.byUser().computeIfAbsent(user, now::permissions);
    }

    /// Tells the user from an earlier one of its name.
    public HybridTime created(String user) {
        Snapshot now = snapshot;
        return now.created().computeIfAbsent(user, _ -> RoleTimes.created(now.roles(), user));
    }

    /// The part of `today` with which the user reads the table as it was at that time.
    public Permissions forPast(String user, Permissions today, String table, HybridTime time) {
        Snapshot now = snapshot;
        return now.latestGain().isAfter(time)
                ? PastRights.byName(now.roles(), user, table, time)
                : today;
    }
}
