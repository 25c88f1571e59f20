package io.capstan.sql.type;

import io.capstan.core.Invariant;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// The type of a column or an expression. `typmod` is PostgreSQL's encoding of a length or a
/// precision, and `fields` are those of a record, if they are known. If the record is the whole row
/// of a table or view, `relationOid` is that relation's, and otherwise 0. [#is] ignores all three.
public record SqlType(
        TypeKind kind, boolean isArray, int typmod, List<Field> fields, int relationOid) {
    /// One field of a record.
    public record Field(String name, SqlType type) {}

    public static final int NO_TYPMOD = -1;

    public static final SqlType BOOL = of(TypeKind.BOOL);
    public static final SqlType INT2 = of(TypeKind.INT2);
    public static final SqlType INT4 = of(TypeKind.INT4);
    public static final SqlType INT8 = of(TypeKind.INT8);
    public static final SqlType NUMERIC = of(TypeKind.NUMERIC);
    public static final SqlType FLOAT4 = of(TypeKind.FLOAT4);
    public static final SqlType FLOAT8 = of(TypeKind.FLOAT8);
    public static final SqlType TEXT = of(TypeKind.TEXT);
    public static final SqlType VARCHAR = of(TypeKind.VARCHAR);
    public static final SqlType BPCHAR = of(TypeKind.BPCHAR);
    public static final SqlType NAME = of(TypeKind.NAME);
    public static final SqlType CHAR = of(TypeKind.CHAR);
    public static final SqlType BYTEA = of(TypeKind.BYTEA);
    public static final SqlType DATE = of(TypeKind.DATE);
    public static final SqlType TIME = of(TypeKind.TIME);
    public static final SqlType TIMESTAMP = of(TypeKind.TIMESTAMP);
    public static final SqlType TIMESTAMPTZ = of(TypeKind.TIMESTAMPTZ);
    public static final SqlType INTERVAL = of(TypeKind.INTERVAL);
    public static final SqlType UUID = of(TypeKind.UUID);
    public static final SqlType JSON = of(TypeKind.JSON);
    public static final SqlType JSONB = of(TypeKind.JSONB);
    public static final SqlType OID = of(TypeKind.OID);
    public static final SqlType TID = of(TypeKind.TID);
    public static final SqlType XID = of(TypeKind.XID);
    public static final SqlType REGCLASS = of(TypeKind.REGCLASS);
    public static final SqlType REGTYPE = of(TypeKind.REGTYPE);
    public static final SqlType REGPROC = of(TypeKind.REGPROC);
    public static final SqlType REGNAMESPACE = of(TypeKind.REGNAMESPACE);
    public static final SqlType REGROLE = of(TypeKind.REGROLE);
    public static final SqlType INT2VECTOR = of(TypeKind.INT2VECTOR);
    public static final SqlType OIDVECTOR = of(TypeKind.OIDVECTOR);
    public static final SqlType PG_NODE_TREE = of(TypeKind.PG_NODE_TREE);
    public static final SqlType ACLITEM = of(TypeKind.ACLITEM);
    public static final SqlType RECORD = of(TypeKind.RECORD);
    public static final SqlType VOID = of(TypeKind.VOID);
    public static final SqlType UNKNOWN = of(TypeKind.UNKNOWN);

    private static final List<SqlType> ALL =
            Arrays.stream(TypeKind.values())
                    .map(SqlType::of)
                    .flatMap(type ->
                            type.kind.hasArrayType()
                                    ? Stream.of(type, type.array())
                                    : Stream.of(type))
                    .toList();

    public SqlType {
        fields = List.copyOf(fields);
        if (isArray && !kind.hasArrayType())
            throw new SqlException(
                    SqlState.UNDEFINED_OBJECT,
                    "could not find array type for data type " + kind.displayName);
    }

    public static SqlType of(TypeKind kind) {
        return new SqlType(kind, false, NO_TYPMOD, List.of(), 0);
    }

    public static SqlType record(List<Field> fields) {
        return rowOf(0, fields);
    }

    public static SqlType rowOf(int relationOid, List<Field> fields) {
        return new SqlType(TypeKind.RECORD, false, NO_TYPMOD, fields, relationOid);
    }

    public static List<SqlType> all() {
        return ALL;
    }

    public static Optional<SqlType> byOid(long oid) {
        for (SqlType type : ALL) {
            if (type.oid() == oid) return Optional.of(type);
        }
        return Optional.empty();
    }

    public boolean is(SqlType other) {
        return kind == other.kind && isArray == other.isArray;
    }

    public int oid() {
        return isArray ? kind.arrayOid : kind.oid;
    }

    /// `pg_type.typlen`: the size in bytes, or a negative number if it varies.
    public int length() {
        return isArray ? -1 : kind.length;
    }

    /// `pg_type.typname`, such as `_int4`.
    public String name() {
        return isArray ? "_" + kind.typeName : kind.typeName;
    }

    /// The name in messages, such as `integer[]`.
    public String displayName() {
        return isArray ? kind.displayName + "[]" : kind.displayName;
    }

    /// The name with its modifiers, such as `numeric(10,2)`.
    public String format() {
        return Typmods.format(kind, typmod) + (isArray ? "[]" : "");
    }

    /// `pg_type.typcategory`. Only types of one category have a common type.
    public char category() {
        return isArray && kind != TypeKind.RECORD ? 'A' : kind.category;
    }

    /// Whether this type wins when several of its category would do.
    public boolean isPreferred() {
        if (kind.hasHandler()) return !isArray && kind.handler().isPreferred();
        return is(BOOL) || is(FLOAT8) || is(OID) || is(TEXT) || is(TIMESTAMPTZ) || is(INTERVAL);
    }

    /// The array of this type. An array type covers any number of dimensions, so it is its own.
    public SqlType array() {
        return new SqlType(kind, true, typmod, fields, relationOid);
    }

    public boolean hasElements() {
        return representation() == Representation.ARRAY;
    }

    public SqlType element() {
        if (isArray) return new SqlType(kind, false, typmod, fields, relationOid);
        Invariant.check(hasElements(), "%s has no elements", kind);
        return kind == TypeKind.INT2VECTOR ? INT2 : OID;
    }

    public SqlType withTypmod(int newTypmod) {
        return newTypmod == typmod
                ? this
                : new SqlType(kind, isArray, newTypmod, fields, relationOid);
    }

    public SqlType withoutTypmod() {
        return withTypmod(NO_TYPMOD);
    }

    public boolean isUnknown() {
        return kind == TypeKind.UNKNOWN;
    }

    public boolean isInteger() {
        return is(INT4) || is(INT8) || is(INT2);
    }

    public boolean isText() {
        return category() == 'S';
    }

    /// Whether values can be sorted, grouped and tested for equality.
    public boolean isComparable() {
        if (kind.hasHandler()) return kind.handler().isComparable();
        return kind != TypeKind.JSON && kind != TypeKind.VOID;
    }

    /// Whether a column can have this type.
    public boolean isStorable() {
        return kind.category != 'P' && !isUnknown();
    }

    Representation representation() {
        return isArray ? Representation.ARRAY : kind.representation;
    }

    @Override
    public String toString() {
        return format();
    }
}
