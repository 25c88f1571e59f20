package io.capstan.sql.type;

/// The oids of the types of whole rows. They are computed from the relation's, and lie above all
/// others. Definitions store them: never change them.
public final class RowTypes {
    private static final long FIRST_OID = 1L << 31;

    /// The rows of a relation with a higher oid, which is a key-value table, are of type `record`.
    private static final int MAX_RELATION_OID = (1 << 30) - 1;

    private RowTypes() {}

    public static boolean existsFor(int relationOid) {
        return relationOid > 0 && relationOid <= MAX_RELATION_OID;
    }

    /// The oid of the array type follows it.
    public static int oid(int relationOid) {
        return (int) (FIRST_OID + 2L * relationOid);
    }

    /// The relation of a row type or of its array type; 0 for any other oid.
    public static int relationOid(long typeOid) {
        return typeOid < FIRST_OID ? 0 : (int) ((typeOid - FIRST_OID) / 2);
    }
}
