package io.capstan.server.sink;

import io.capstan.client.net.CapstanException;
import io.capstan.client.net.job.JobNode;
import io.capstan.core.access.Grant;
import io.capstan.core.access.Permissions;
import io.capstan.core.access.Privilege;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.Refusal;
import io.capstan.core.time.HybridTime;
import io.capstan.server.security.NodeSecurity;
import io.capstan.sql.access.PastRights;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sqlstore.change.KeyedFeed;
import java.time.Duration;
import java.util.Optional;

/// The owner of a sink needs what a reader of its feeds would need.
public record OwnerRights(JobNode node, Optional<NodeSecurity> security)
        implements KeyedFeed.Rights {
    /// The node may first have to read the database's catalog.
    private static final int MAX_ATTEMPTS = 100;

    private static final Duration PAUSE = Duration.ofMillis(50);

    @Override
    public void requireTable(String user, String table, HybridTime since) {
        if (security.isEmpty() || permissionsOf(user).include(Grant.EVERYTHING)) return;
        node.require(user, Grant.on(Privilege.READ, table));
        if (!hasKeptRead(user, table, since))
            throw CapstanException.refused(
                    ErrorCode.PERMISSION_DENIED, PastRights.denial(user, table));
    }

    private boolean hasKeptRead(String user, String table, HybridTime since) {
        return security.orElseThrow()
                .roles()
                .forPast(user, permissionsOf(user), table, since)
                .include(Grant.on(Privilege.READ, table));
    }

    private Permissions permissionsOf(String owner) {
        return security.flatMap(secure -> secure.roles().permissions(owner))
                .orElseThrow(() ->
                        CapstanException.refused(
                                ErrorCode.PERMISSION_DENIED,
                                "its owner "
                                        + owner
                                        + " is no longer a user; an administrator can use capstan sink take-over, or drop it"));
    }

    @Override
    public void requireSqlTable(
            String user, String database, SqlCatalog known, int oid, HybridTime since) {
        if (security.isEmpty()) return;
        Permissions held = permissionsOf(user);
        if (hasKeptRead(user, Grant.ALL_TABLES, since)) return;
        for (int attempt = 1; ; attempt++) {
            Refusal refusal =
                    security.get()
                            .access()
                            .sqlFeeds()
                            .refusal(user, held, database, known, oid, since)
                            .orElse(null);
            if (refusal == null) return;
            if (refusal.code() != ErrorCode.NOT_READY || attempt == MAX_ATTEMPTS)
                throw CapstanException.refused(refusal);
            node.client().runtime().sleep(PAUSE);
        }
    }
}
