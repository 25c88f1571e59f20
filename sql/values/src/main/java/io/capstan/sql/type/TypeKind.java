package io.capstan.sql.type;

import io.capstan.sql.type.geometry.Box;
import io.capstan.sql.type.geometry.Chain;
import io.capstan.sql.type.geometry.Circle;
import io.capstan.sql.type.geometry.Line;
import io.capstan.sql.type.geometry.Point;
import io.capstan.sql.type.geometry.Segment;
import io.capstan.sql.type.vector.DenseVector;
import io.capstan.sql.type.vector.SparseVector;
import io.capstan.sql.type.vector.VectorKind;
import java.util.Locale;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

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
    JSONPATH(4072, 4073, "jsonpath", -1, 'U', new JsonPathType()),
    XML(142, 143, "xml", -1, 'U', new XmlType()),

    MONEY(790, 791, "money", 8, 'N', new MoneyType()),
    POINT(600, 1017, "point", 16, 'G', new ShapeType<>(Point.class)),
    LINE(628, 629, "line", 24, 'G', new ShapeType<>(Line.class)),
    LSEG(601, 1018, "lseg", 32, 'G', new ShapeType<>(Segment.class)),
    BOX(603, 1020, "box", 32, 'G', new ShapeType<>(Box.class)),
    PATH(602, 1019, "path", -1, 'G', new ShapeType<>(Chain.class)),
    POLYGON(604, 1027, "polygon", -1, 'G', new ShapeType<>(Chain.class)),
    CIRCLE(718, 719, "circle", 24, 'G', new ShapeType<>(Circle.class)),
    INT4RANGE(3904, 3905, "int4range", -1, 'R', new RangeType(false, 'i')),
    INT8RANGE(3926, 3927, "int8range", -1, 'R', new RangeType(false, 'd')),
    NUMRANGE(3906, 3907, "numrange", -1, 'R', new RangeType(false, 'i')),
    TSRANGE(3908, 3909, "tsrange", -1, 'R', new RangeType(false, 'd')),
    TSTZRANGE(3910, 3911, "tstzrange", -1, 'R', new RangeType(false, 'd')),
    DATERANGE(3912, 3913, "daterange", -1, 'R', new RangeType(false, 'i')),
    INT4MULTIRANGE(4451, 6150, "int4multirange", -1, 'R', new RangeType(true, 'i')),
    INT8MULTIRANGE(4536, 6157, "int8multirange", -1, 'R', new RangeType(true, 'd')),
    NUMMULTIRANGE(4532, 6151, "nummultirange", -1, 'R', new RangeType(true, 'i')),
    TSMULTIRANGE(4533, 6152, "tsmultirange", -1, 'R', new RangeType(true, 'd')),
    TSTZMULTIRANGE(4534, 6153, "tstzmultirange", -1, 'R', new RangeType(true, 'd')),
    DATEMULTIRANGE(4535, 6155, "datemultirange", -1, 'R', new RangeType(true, 'i')),
    TIMETZ(1266, 1270, "time with time zone", 12, 'D', new ZonedTimeType()),
    BIT(1560, 1561, "bit", -1, 'V', new BitStringType(false)),
    VARBIT(1562, 1563, "bit varying", -1, 'V', new BitStringType(true)),
    INET(869, 1041, "inet", -1, 'I', new InetType(false)),
    CIDR(650, 651, "cidr", -1, 'I', new InetType(true)),
    MACADDR(829, 1040, "macaddr", 6, 'U', new MacAddressType(6)),
    MACADDR8(774, 775, "macaddr8", 8, 'U', new MacAddressType(8)),
    TSVECTOR(3614, 3643, "tsvector", -1, 'U', new TsVectorType()),
    TSQUERY(3615, 3645, "tsquery", -1, 'U', new TsQueryType()),
    PG_LSN(3220, 3221, "pg_lsn", 8, 'U', new LsnType()),
    OID(26, 1028, "oid", 4, 'N', Representation.LONG),
    TID(27, 1010, "tid", 6, 'U', Representation.BYTES),
    XID(28, 1011, "xid", 4, 'U', Representation.LONG),
    REGCLASS(2205, 2210, "regclass", 4, 'N', Representation.LONG),
    REGTYPE(2206, 2211, "regtype", 4, 'N', Representation.LONG),
    REGPROC(24, 1008, "regproc", 4, 'N', Representation.LONG),
    REGPROCEDURE(2202, 2207, "regprocedure", 4, 'N', Representation.LONG),
    REGOPER(2203, 2208, "regoper", 4, 'N', Representation.LONG),
    REGOPERATOR(2204, 2209, "regoperator", 4, 'N', Representation.LONG),
    REGNAMESPACE(4089, 4090, "regnamespace", 4, 'N', Representation.LONG),
    REGCONFIG(3734, 3735, "regconfig", 4, 'N', Representation.LONG),
    REGDICTIONARY(3769, 3770, "regdictionary", 4, 'N', Representation.LONG),
    REGROLE(4096, 4097, "regrole", 4, 'N', Representation.LONG),
    INT2VECTOR(22, 0, "int2vector", -1, 'A', Representation.ARRAY),
    OIDVECTOR(30, 0, "oidvector", -1, 'A', Representation.ARRAY),
    PG_NODE_TREE(194, 0, "pg_node_tree", -1, 'Z', Representation.STRING),
    ACLITEM(1033, 1034, "aclitem", 12, 'U', Representation.STRING),
    REFCURSOR(1790, 2201, "refcursor", -1, 'U', Representation.STRING),
    RECORD(2249, 2287, "record", -1, 'P', Representation.RECORD),
    VOID(2278, 0, "void", 4, 'P', Representation.STRING),
    TRIGGER(2279, 0, "trigger", 4, 'P', Representation.STRING),
    UNKNOWN(705, 0, "unknown", -2, 'X', Representation.STRING),

    /// Any enum. Only shards and statistics use these oids, for values without their labels.
    ENUM(3500, 3499, "anyenum", 4, 'E', Representation.BYTES),

    /// The types of extensions, which give them their oids. These here are for readers without a
    /// catalog.
    CITEXT(16_382, 16_383, "citext", -1, 'S', Representation.COLLATED),
    HSTORE(16_380, 16_381, "hstore", -1, 'U', new HstoreType()),
    LTREE(16_378, 16_379, "ltree", -1, 'U', new LabelType<>(LabelPath.class, LabelPath::parse)),
    LQUERY(16_376, 16_377, "lquery", -1, 'U', new LabelType<>(PathPattern.class, PathPattern::new)),
    LTXTQUERY(
            16_374,
            16_375,
            "ltxtquery",
            -1,
            'U',
            new LabelType<>(LabelQuery.class, LabelQuery::new)),
    VECTOR(
            16_372,
            16_373,
            "vector",
            -1,
            'U',
            new VectorType<>(VectorKind.VECTOR, DenseVector.Single.class)),
    HALFVEC(
            16_370,
            16_371,
            "halfvec",
            -1,
            'U',
            new VectorType<>(VectorKind.HALFVEC, DenseVector.Half.class)),
    SPARSEVEC(
            16_368,
            16_369,
            "sparsevec",
            -1,
            'U',
            new VectorType<>(VectorKind.SPARSEVEC, SparseVector.class)),

    /// Any domain over an array. It is no array type itself, because there are arrays of it.
    ARRAY_DOMAIN(2277, 2276, "anyarray", -1, 'A', Representation.ARRAY);

    final int oid;

    /// 0 if there are no arrays of this type.
    final int arrayOid;

    final String typeName;
    final String displayName;
    final int length;
    final char category;
    final Representation representation;

    @SuppressWarnings("ImmutableEnumChecker") // Handlers have only final fields.
    private final @Nullable TypeHandler<?> handler;

    TypeKind(
            int oid,
            int arrayOid,
            String displayName,
            int length,
            char category,
            TypeHandler<?> handler) {
        this(oid, arrayOid, displayName, length, category, Representation.HANDLED, handler);
    }

    TypeKind(
            int oid,
            int arrayOid,
            String displayName,
            int length,
            char category,
            Representation representation) {
        this(oid, arrayOid, displayName, length, category, representation, null);
    }

    TypeKind(
            int oid,
            int arrayOid,
            String displayName,
            int length,
            char category,
            Representation representation,
            @Nullable TypeHandler<?> handler) {
        this.handler = handler;
        this.oid = oid;
        this.arrayOid = arrayOid;
        this.typeName = name().toLowerCase(Locale.ROOT);
        this.displayName = displayName;
        this.length = length;
        this.category = category;
        this.representation = representation;
    }

    public boolean hasHandler() {
        return handler != null;
    }

    @SuppressWarnings("unchecked") // Callers pass only values of this type.
    public TypeHandler<Object> handler() {
        return (TypeHandler<Object>) Objects.requireNonNull(handler, typeName);
    }

    /// Whether the catalog defines the types of this kind.
    boolean isOfUserTypes() {
        return this == ENUM || isOfExtension() || this == ARRAY_DOMAIN;
    }

    public boolean isOfExtension() {
        return this == CITEXT
                || this == HSTORE
                || this == LTREE
                || this == LQUERY
                || this == LTXTQUERY
                || isVector();
    }

    /// Whether it is of the extension `vector`.
    public boolean isVector() {
        return this == VECTOR || this == HALFVEC || this == SPARSEVEC;
    }

    /// Whether it is built in since cluster version 14. A user's type may have had its name before.
    public boolean isLaterBuiltIn() {
        return this == XML || this == PG_LSN || this == REGOPER || this == REGOPERATOR;
    }

    /// What stands between the elements in the text of an array.
    public char delimiter() {
        return this == BOX ? ';' : ',';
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
                || this == REGOPER
                || this == REGOPERATOR
                || this == REGNAMESPACE
                || this == REGCONFIG
                || this == REGDICTIONARY
                || this == REGROLE;
    }
}
