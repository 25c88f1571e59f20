package io.capstan.backup.compat;

import io.capstan.backup.format.SavedTable;
import io.capstan.backup.row.SavedRow;
import io.capstan.core.Bytes;
import io.capstan.core.compat.ReleasedRoles;
import io.capstan.core.format.Feature;
import io.capstan.sql.layout.StorageKeys;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/// In an insecure cluster, SQL's roles and etcd's accounts are ordinary rows. A restore gives those
/// of an earlier release the form that the cluster's version has.
public final class EarlierRoleRows {
    private static final String SQL_TABLE = "sql..role_settings";
    private static final Bytes SQL_KEY = StorageKeys.prefix(0).concat(Bytes.utf8("u"));
    private static final String ETCD_TABLE = "etcd-accounts";
    private static final Bytes ETCD_KEY = Bytes.utf8("accounts");

    private EarlierRoleRows() {}

    /// Any other row stays as it is.
    public static SavedRow upgraded(
            SavedTable table, Bytes key, SavedRow row, Predicate<Feature> isAllowed) {
        boolean isOfSql = table.name().equals(SQL_TABLE) && key.equals(SQL_KEY);
        boolean isOfEtcd =
                table.name().equals(ETCD_TABLE)
                        && key.equals(ETCD_KEY)
                        && table.gateway().isPresent();
        if (row.isDeleted() || !(isOfSql || isOfEtcd)) return row;
        SavedRow.Value saved = row.values().getFirst();
        // etcd's first byte says whether logins are required.
        Bytes head = saved.bytes().slice(0, isOfEtcd ? 1 : 0);
        Bytes roles = saved.bytes().slice(head.length(), saved.bytes().length());
        return ReleasedRoles.upgraded(Optional.of(roles), isAllowed)
                .map(present -> new SavedRow.Value(head.concat(present), saved.expiry()))
                .map(value -> new SavedRow(row.routingKey(), List.of(value)))
                .orElse(row);
    }
}
