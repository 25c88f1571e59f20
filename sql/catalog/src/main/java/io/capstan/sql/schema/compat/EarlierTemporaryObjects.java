package io.capstan.sql.schema.compat;

import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.schema.ObjectUse;
import io.capstan.sql.schema.SchemaDefinition;
import io.capstan.sql.schema.SqlCatalog;
import java.util.List;

/// Releases before 0.6 stored definitions that use temporary objects, and kept them after their
/// session. Those objects had the lowest temporary oids, which no session gives out any more.
public final class EarlierTemporaryObjects {
    /// Drops the definitions. PostgreSQL cleans up after a crashed session in the same way.
    public static final String REMEDY =
            "DROP SCHEMA " + SchemaDefinition.TEMPORARY.name() + " CASCADE";

    private EarlierTemporaryObjects() {}

    public static boolean include(int oid) {
        return oid > SchemaDefinition.TEMPORARY.oid() && oid < SchemaDefinition.FIRST_TEMPORARY_OID;
    }

    public static List<ObjectUse> usesIn(SqlCatalog catalog) {
        return catalog.entries().stream()
                .flatMap(entry ->
                        ObjectUse.recordedIn(entry, catalog, EarlierTemporaryObjects::include)
                                .stream())
                .toList();
    }

    public static SqlException gone() {
        return new SqlException(
                        SqlState.UNDEFINED_OBJECT,
                        "a definition uses a temporary object of a session that has ended")
                .withHint("CHECK DATABASE lists such definitions, and " + REMEDY + " drops them.");
    }
}
