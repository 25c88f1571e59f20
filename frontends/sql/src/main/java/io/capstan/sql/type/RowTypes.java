package io.capstan.sql.type;

import io.capstan.sql.error.SqlException;
import java.util.OptionalLong;

/// The types of whole rows as `regtype` shows them: under the name of their table or view.
///
/// They are not stored. Their oids are computed from the relation's, and lie above all others.
public final class RowTypes {
    private static final long FIRST_OID = 1L << 31;

    /// The rows of a relation with a higher oid, which is a key-value table, are of type `record`.
    private static final int MAX_RELATION_OID = (1 << 30) - 1;

    private RowTypes() {}

    /// The oid that `pg_typeof` gives for a value of any type.
    public static long oidOf(SqlType type) {
        return type.relationOid() == 0 ? type.oid() : oid(type.relationOid(), type.isArray());
    }

    static String name(long oid, TypeContext context) {
        if (oid < FIRST_OID) return Long.toString(oid);
        long relationOid = (oid - FIRST_OID) / 2;
        String name = context.objectName(TypeKind.REGCLASS, relationOid);
        if (relationOid == 0 || name.equals(Long.toString(relationOid))) return Long.toString(oid);
        return oid % 2 == 0 ? name : name + "[]";
    }

    /// Reads `pets` or `pets[]`.
    static OptionalLong find(String spelling, TypeContext context) {
        boolean array = spelling.endsWith("[]");
        String name = array ? spelling.substring(0, spelling.length() - 2) : spelling;
        try {
            return OptionalLong.of(oid(context.objectId(TypeKind.REGCLASS, name), array));
        } catch (SqlException _) {
            return OptionalLong.empty();
        }
    }

    private static long oid(long relationOid, boolean array) {
        if (relationOid > MAX_RELATION_OID)
            return (array ? SqlType.RECORD.array() : SqlType.RECORD).oid();
        return FIRST_OID + 2 * relationOid + (array ? 1 : 0);
    }
}
