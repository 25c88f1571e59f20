package io.capstan.sql.type;

import io.capstan.core.Invariant;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The type of a column or an expression. `typmod` is PostgreSQL's encoding of a length or a
/// precision, and `fields` are those of a record, if they are known. If the record is the whole row
/// of a table or view, `relationOid` is that relation's, and otherwise 0. [#is] ignores all three.
///
/// An enum or a composite type has a `definition`. A domain is its base type with a `domain`, which
/// [#is] ignores too, so what works for the base type works for the domain. In an array type all of
/// these describe the elements.
public record SqlType(
        TypeKind kind,
        boolean isArray,
        int typmod,
        List<Field> fields,
        int relationOid,
        @Nullable UserType definition,
        @Nullable DomainType domain,
        @Nullable Collation collation) {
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

    /// What [#withoutDefinition] gives besides the built-in types.
    private static final List<SqlType> UNDEFINED =
            Arrays.stream(TypeKind.values())
                    .filter(kind ->
                            kind == TypeKind.ENUM || (kind.isOfExtension() && kind.hasHandler()))
                    .flatMap(kind -> Stream.of(of(kind), of(kind).array()))
                    .toList();

    private static final List<SqlType> ALL =
            Arrays.stream(TypeKind.values())
                    .filter(kind -> !kind.isOfUserTypes())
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
                            "could not find array type for data type " + kind.displayName)
                    .because(SqlException.Reason.NOT_OF_CATALOG);
    }

    public static SqlType of(TypeKind kind) {
        return new SqlType(kind, false, NO_TYPMOD, List.of(), 0, null, null, null);
    }

    public static SqlType of(TypeKind kind, UserType definition) {
        return new SqlType(kind, false, NO_TYPMOD, List.of(), 0, definition, null, null);
    }

    public static SqlType of(DomainType domain) {
        SqlType base = domain.base();
        return base.hasElements()
                ? new SqlType(
                        TypeKind.ARRAY_DOMAIN,
                        false,
                        NO_TYPMOD,
                        List.of(),
                        0,
                        null,
                        domain,
                        base.collation)
                : new SqlType(
                        base.kind,
                        false,
                        NO_TYPMOD,
                        base.fields,
                        base.relationOid,
                        base.definition,
                        domain,
                        base.collation);
    }

    public static SqlType composite(CompositeType definition, int relationOid, List<Field> fields) {
        return new SqlType(
                TypeKind.RECORD, false, NO_TYPMOD, fields, relationOid, definition, null, null);
    }

    /// What a stored definition has in the place of a user's type, until its catalog is complete.
    /// Its values are their stored bytes.
    public static SqlType unlinked(int oid) {
        String name = Integer.toUnsignedString(oid);
        return of(
                TypeKind.BYTEA,
                new UserType.Opaque(new UserType.Identity(oid, 0, "public", name, name)));
    }

    public static SqlType record(List<Field> fields) {
        return rowOf(0, fields);
    }

    public static SqlType rowOf(int relationOid, List<Field> fields) {
        return new SqlType(
                TypeKind.RECORD, false, NO_TYPMOD, fields, relationOid, null, null, null);
    }

    public static List<SqlType> all() {
        return ALL;
    }

    public static Optional<SqlType> byOid(long oid) {
        for (SqlType type : ALL) {
            if (type.oid() == oid) return Optional.of(type);
        }
        return UNDEFINED.stream().filter(type -> type.oid() == oid).findFirst();
    }

    /// Every composite type is `record`, but not the other way round.
    public boolean is(SqlType other) {
        if (kind != other.kind || isArray != other.isArray) return false;
        if (kind == TypeKind.ARRAY_DOMAIN)
            return element().is(other.element()) && scalar().element().is(other.scalar().element());
        return other.definition == null
                || kind.isOfExtension()
                || other.definition.equals(definition);
    }

    /// Whether both have the same domain, or none.
    public boolean hasDomainOf(SqlType other) {
        if (domain == null || other.domain == null) return domain == null && other.domain == null;
        return domain.identity().oid() == other.domain.identity().oid();
    }

    /// The domain, enum or composite type that this is, or is the array of.
    public @Nullable UserType userType() {
        return domain != null ? domain : definition;
    }

    public boolean isDomain() {
        return domain != null && !isArray;
    }

    public boolean isEnum() {
        return kind == TypeKind.ENUM && !isArray;
    }

    /// The type below all domains, with its modifiers. An array of a domain is its own.
    public SqlType base() {
        return domain == null || isArray ? this : domain.base().base().withCollation(collation);
    }

    /// Like [#base], but also for the elements of an array, unless these are arrays.
    public SqlType withoutDomains() {
        if (domain == null) return this;
        if (!isArray) return base().withoutDomains();
        return kind == TypeKind.ARRAY_DOMAIN ? this : element().base().array();
    }

    /// The built-in type that stores and compares its values alike, for readers without a catalog.
    /// A composite value is just its stored bytes to them.
    public SqlType withoutDefinition() {
        SqlType base = withoutDomains();
        if (base.kind == TypeKind.ARRAY_DOMAIN || base.definition instanceof CompositeType)
            return BYTEA;
        if (base.kind == TypeKind.CITEXT) return base.isArray ? TEXT.array() : TEXT;
        return base.definition == null
                ? base.withCollation(null)
                : new SqlType(base.kind, base.isArray, base.typmod, List.of(), 0, null, null, null);
    }

    /// Whether this type, or one that it is made of, passes the test.
    public boolean contains(Predicate<SqlType> test) {
        if (test.test(this)) return true;
        if (isArray) return element().contains(test);
        if (domain != null) return domain.base().contains(test);
        return fields.stream().anyMatch(field -> field.type().contains(test));
    }

    public int oid() {
        UserType user = userType();
        if (user != null) return isArray ? user.identity().arrayOid() : user.identity().oid();
        return isArray ? kind.arrayOid : kind.oid;
    }

    /// The oids of [RowTypes] do not fit a positive `int`.
    public long unsignedOid() {
        return Integer.toUnsignedLong(oid());
    }

    /// `pg_type.typlen`: the size in bytes, or a negative number if it varies.
    public int length() {
        return isArray ? -1 : kind.length;
    }

    /// `pg_type.typname`, such as `_int4`.
    public String name() {
        UserType user = userType();
        String name = user == null ? kind.typeName : user.identity().name();
        return isArray ? Texts.truncateToName("_" + name) : name;
    }

    /// The name in messages, such as `integer[]`.
    public String displayName() {
        UserType user = userType();
        String name = user == null ? kind.displayName : user.identity().displayName();
        return isArray ? name + "[]" : name;
    }

    /// The name with its modifiers, such as `numeric(10,2)`. A user's type has its schema.
    public String format() {
        UserType user = userType();
        String brackets = isArray ? "[]" : "";
        if (user == null) return Typmods.format(kind, typmod) + brackets;
        String dimensions = kind.isVector() && typmod != NO_TYPMOD ? "(" + typmod + ")" : "";
        return user.identity().qualifiedName() + dimensions + brackets;
    }

    /// `pg_type.typcategory`. Only types of one category have a common type.
    public char category() {
        if (kind == TypeKind.RECORD && definition != null) return isArray ? 'A' : 'C';
        return isArray && kind != TypeKind.RECORD ? 'A' : kind.category;
    }

    /// Whether this type wins when several of its category would do.
    public boolean isPreferred() {
        if (kind.hasHandler()) return !isArray && kind.handler().isPreferred();
        return is(BOOL) || is(FLOAT8) || is(OID) || is(TEXT) || is(TIMESTAMPTZ) || is(INTERVAL);
    }

    /// The array of this type. An array type covers any number of dimensions, so it is its own.
    public SqlType array() {
        return new SqlType(kind, true, typmod, fields, relationOid, definition, domain, collation);
    }

    /// The reverse of [#array].
    public SqlType scalar() {
        return isArray
                ? new SqlType(
                        kind, false, typmod, fields, relationOid, definition, domain, collation)
                : this;
    }

    public boolean hasElements() {
        return representation() == Representation.ARRAY;
    }

    public SqlType element() {
        if (isArray) return scalar();
        if (kind == TypeKind.ARRAY_DOMAIN) return base().element();
        Invariant.check(hasElements(), "%s has no elements", kind);
        return kind == TypeKind.INT2VECTOR ? INT2 : OID;
    }

    public SqlType withTypmod(int newTypmod) {
        return newTypmod == typmod
                ? this
                : new SqlType(
                        kind,
                        isArray,
                        newTypmod,
                        fields,
                        relationOid,
                        definition,
                        domain,
                        collation);
    }

    /// Itself, in its elements or in its fields.
    public boolean containsJsonb() {
        return kind == TypeKind.JSONB
                || fields.stream().anyMatch(field -> field.type().containsJsonb());
    }

    public boolean isCollatable() {
        return kind == TypeKind.ARRAY_DOMAIN ? element().isCollatable() : kind.category == 'S';
    }

    /// A type that has no collations stays as it is.
    public SqlType withCollation(@Nullable Collation other) {
        return Objects.equals(other, collation) || !isCollatable()
                ? this
                : new SqlType(
                        kind, isArray, typmod, fields, relationOid, definition, domain, other);
    }

    /// With the collation of its database, unless it has one. A `name` gets `C` instead, which
    /// prevails over that of the database.
    public SqlType orCollation(@Nullable Collation ofDatabase) {
        if (ofDatabase == null || collation != null) return this;
        return withCollation(kind == TypeKind.NAME ? Collation.OF_NAMES : ofDatabase);
    }

    /// Also for an [#unlinked] type, of which it is not known yet that it is text.
    public SqlType withStoredCollation(Collation stored) {
        return new SqlType(kind, isArray, typmod, fields, relationOid, definition, domain, stored);
    }

    /// As the type of a column, whose collation is never explicit.
    public SqlType ofColumn() {
        return collation == null ? this : withCollation(collation.ofColumn());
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
        if (kind == TypeKind.ARRAY_DOMAIN) return element().isComparable();
        return kind != TypeKind.JSON && kind != TypeKind.VOID;
    }

    /// Whether a column can have this type.
    public boolean isStorable() {
        return (kind.category != 'P' || definition != null) && !isUnknown();
    }

    Representation representation() {
        if (collation != null && !isArray && kind.category == 'S' && !collation.isByCodePoints())
            return Representation.COLLATED;
        return isArray ? Representation.ARRAY : kind.representation;
    }

    @Override
    public String toString() {
        return format();
    }
}
