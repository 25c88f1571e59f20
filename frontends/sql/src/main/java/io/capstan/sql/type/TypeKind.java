package io.capstan.sql.type;

import java.util.Locale;

/// The types that are not arrays, with their facts from PostgreSQL's `pg_type`. Clients and stored
/// schemas rely on the OIDs.
public enum TypeKind {
    BOOL(16, 1000, "boolean", 1, 'B', Representation.BOOLEAN),
    INT2(21, 1005, "smallint", 2, 'N', Representation.LONG),
    INT4(23, 1007, "integer", 4, 'N', Representation.LONG),
    INT8(20, 1016, "bigint", 8, 'N', Representation.LONG),
    NUMERIC(1700, 1231, "numeric", -1, 'N', Representation.DECIMAL),
    FLOAT4(700, 1021, "real", 4, 'N', Representation.FLOAT),
    FLOAT8(701, 1022, "double precision", 8, 'N', Representation.DOUBLE),
    TEXT(25, 1009, "text", -1, 'S', Representation.STRING),
    VARCHAR(1043, 1015, "character varying", -1, 'S', Representation.STRING),
    BPCHAR(1042, 1014, "character", -1, 'S', Representation.PADDED_STRING),
    NAME(19, 1003, "name", 64, 'S', Representation.STRING),
    CHAR(18, 1002, "\"char\"", 1, 'Z', Representation.STRING),
    BYTEA(17, 1001, "bytea", -1, 'U', Representation.BYTES),
    DATE(1082, 1182, "date", 4, 'D', Representation.LONG),
    TIME(1083, 1183, "time without time zone", 8, 'D', Representation.LONG),
    TIMESTAMP(1114, 1115, "timestamp without time zone", 8, 'D', Representation.LONG),
    TIMESTAMPTZ(1184, 1185, "timestamp with time zone", 8, 'D', Representation.LONG),
    INTERVAL(1186, 1187, "interval", 16, 'T', Representation.INTERVAL),
    UUID(2950, 2951, "uuid", 16, 'U', Representation.UUID),
    JSON(114, 199, "json", -1, 'U', Representation.STRING),
    JSONB(3802, 3807, "jsonb", -1, 'U', Representation.JSON),
    OID(26, 1028, "oid", 4, 'N', Representation.LONG),
    TID(27, 1010, "tid", 6, 'U', Representation.BYTES),
    XID(28, 1011, "xid", 4, 'U', Representation.LONG),
    REGCLASS(2205, 2210, "regclass", 4, 'N', Representation.LONG),
    REGTYPE(2206, 2211, "regtype", 4, 'N', Representation.LONG),
    REGPROC(24, 1008, "regproc", 4, 'N', Representation.LONG),
    REGPROCEDURE(2202, 2207, "regprocedure", 4, 'N', Representation.LONG),
    REGNAMESPACE(4089, 4090, "regnamespace", 4, 'N', Representation.LONG),
    REGROLE(4096, 4097, "regrole", 4, 'N', Representation.LONG),
    INT2VECTOR(22, 0, "int2vector", -1, 'A', Representation.ARRAY),
    OIDVECTOR(30, 0, "oidvector", -1, 'A', Representation.ARRAY),
    PG_NODE_TREE(194, 0, "pg_node_tree", -1, 'Z', Representation.STRING),
    ACLITEM(1033, 1034, "aclitem", 12, 'U', Representation.STRING),
    REFCURSOR(1790, 2201, "refcursor", -1, 'U', Representation.STRING),
    RECORD(2249, 2287, "record", -1, 'P', Representation.RECORD),
    VOID(2278, 0, "void", 4, 'P', Representation.STRING),
    TRIGGER(2279, 0, "trigger", 4, 'P', Representation.STRING),
    UNKNOWN(705, 0, "unknown", -2, 'X', Representation.STRING);

    final int oid;

    /// 0 if there are no arrays of this type.
    final int arrayOid;

    final String typeName;
    final String displayName;
    final int length;
    final char category;
    final Representation representation;

    TypeKind(
            int oid,
            int arrayOid,
            String displayName,
            int length,
            char category,
            Representation representation) {
        this.oid = oid;
        this.arrayOid = arrayOid;
        this.typeName = name().toLowerCase(Locale.ROOT);
        this.displayName = displayName;
        this.length = length;
        this.category = category;
        this.representation = representation;
    }

    public boolean hasArrayType() {
        return arrayOid != 0;
    }

    /// Whether this is an OID that prints as the name of a catalog object.
    public boolean isObjectReference() {
        return this == REGCLASS
                || this == REGTYPE
                || this == REGPROC
                || this == REGPROCEDURE
                || this == REGNAMESPACE
                || this == REGROLE;
    }
}
