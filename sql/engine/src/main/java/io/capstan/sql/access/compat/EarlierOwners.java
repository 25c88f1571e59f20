package io.capstan.sql.access.compat;

import io.capstan.sql.access.Rights;
import io.capstan.sql.schema.AccessList;
import io.capstan.sql.schema.SchemaDefinition;

/// Objects from the time before SQL stored owners.
public final class EarlierOwners {
    private EarlierOwners() {}

    /// Below cluster version 12, a temporary object gets no owner.
    public static boolean isUnownedTemporary(Rights rights, int oid, boolean isSecure) {
        return isSecure
                && SchemaDefinition.isTemporary(oid)
                && AccessList.of(rights.catalog(), oid, 0).oid() == 0;
    }
}
