package io.capstan.server.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.Bytes;
import io.capstan.core.access.Role;
import io.capstan.core.access.Roles;
import io.capstan.core.shard.KeyRange;
import io.capstan.core.time.HybridTime;
import io.capstan.sql.layout.KeyspaceNames;
import io.capstan.sql.layout.StorageKeys;
import io.capstan.sql.schema.AclItem;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.syntax.SqlPrivilege;
import io.capstan.sql.table.transaction.DatabaseAccess;
import io.capstan.sqlstore.change.CatalogRows;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class SqlFeedGrantsTest {
    private static final Roles ROLES =
            new Roles(List.of(new Role("ann", true, Optional.empty(), List.of(), List.of())));

    /// For a poll of these keys by `ann`, when only `grantee` has CONNECT.
    private static String refusal(String grantee, Bytes prefix) {
        var grants = new SqlFeedGrants(() -> ROLES);
        var connect = new AclItem(grantee, "root", SqlPrivilege.CONNECT.bit(), 0);
        long neverStaleNanos = System.nanoTime() + Duration.ofDays(1).toNanos();
        grants.remember(
                "shop",
                DatabaseAccess.in(List.of()).withItems(List.of(connect)),
                new CatalogRows(SqlCatalog.INITIAL, Map.of()),
                neverStaleNanos);
        return grants.refusal(
                        "ann",
                        ROLES.permissions("ann"),
                        KeyspaceNames.ofDatabase("shop"),
                        new KeyRange(prefix, prefix.prefixEnd()),
                        HybridTime.MAX)
                .orElseThrow()
                .toString();
    }

    @Test
    void aFeedNeedsConnectBeforeAnyPrivilegeOnTables() {
        for (Bytes prefix : List.of(StorageKeys.prefix(16_400), StorageKeys.CATALOG_ENTRIES)) {
            assertThat(refusal("bob", prefix)).contains("GRANT CONNECT ON DATABASE shop TO ann");
            assertThat(refusal("ann", prefix)).contains("may read no table");
            assertThat(refusal(AclItem.PUBLIC, prefix)).contains("may read no table");
        }
    }
}
