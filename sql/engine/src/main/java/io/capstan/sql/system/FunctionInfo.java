package io.capstan.sql.system;

import io.capstan.sql.access.BuiltInFunctions;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.function.DeclaredType;
import io.capstan.sql.function.FunctionCatalog;
import io.capstan.sql.function.FunctionDefinition;
import io.capstan.sql.function.FunctionKind;
import io.capstan.sql.function.Signature;
import io.capstan.sql.function.Volatility;
import io.capstan.sql.function.compat.LaterBuiltIns;
import io.capstan.sql.parser.Identifiers;
import io.capstan.sql.parser.Parser;
import io.capstan.sql.schema.CatalogEntry;
import io.capstan.sql.syntax.QualifiedName;
import io.capstan.sql.type.SqlType;
import io.capstan.sql.type.TypeKind;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Anything with a row in `pg_proc` or `pg_operator`. Its oid is its place in the list of
/// functions, so it can change from one release to the next.
///
/// The list begins with the codec functions that `pg_type` refers to, which SQL cannot call.
record FunctionInfo(
        int oid,
        Signature signature,
        FunctionKind kind,
        Volatility volatility,
        boolean strict,
        FunctionDefinition.@Nullable Owner extension) {
    private static final int FIRST_OID = 5000;
    private static final List<String> CODECS =
            Stream.of("in", "out", "recv", "send")
                    .flatMap(direction ->
                            Stream.concat(
                                    SqlType.all().stream()
                                            .map(type -> TypeProperties.codecName(type, direction)),
                                    Stream.of(
                                                    "enum_",
                                                    "domain_",
                                                    "citext",
                                                    "hstore_",
                                                    "ltree_",
                                                    "lquery_",
                                                    "ltxtquery_",
                                                    "vector_",
                                                    "halfvec_",
                                                    "sparsevec_")
                                            .map(prefix -> prefix + direction)))
                    .distinct()
                    .toList();

    static Stream<FunctionInfo> all(CatalogObjects objects) {
        return list(objects, false);
    }

    static Stream<FunctionInfo> operators(CatalogObjects objects) {
        return list(objects, true);
    }

    private static Stream<FunctionInfo> list(CatalogObjects objects, boolean operators) {
        int count = CODECS.size() + objects.session().functionCatalog().definitions().size();
        return IntStream.range(FIRST_OID, FIRST_OID + count)
                .mapToObj(oid -> find(objects, oid, operators))
                .flatMap(Optional::stream)
                // The signatures of citext lack its oid in this database.
                .filter(function -> function.resultOid() != SqlType.of(TypeKind.CITEXT).oid());
    }

    static Optional<FunctionInfo> find(CatalogObjects objects, long oid) {
        return find(objects, oid, false);
    }

    static Optional<FunctionInfo> find(CatalogObjects objects, long oid, boolean operator) {
        List<FunctionDefinition> definitions = objects.session().functionCatalog().definitions();
        if (oid < FIRST_OID || oid - FIRST_OID >= CODECS.size() + definitions.size()) {
            return Optional.empty();
        }
        int index = (int) oid - FIRST_OID;
        if (index < CODECS.size()) {
            return operator ? Optional.empty() : Optional.of(codec(index));
        }
        FunctionDefinition found = definitions.get(index - CODECS.size());
        return found.isOperator() != operator
                ? Optional.empty()
                : Optional.of(
                        new FunctionInfo(
                                (int) oid,
                                found.signature(),
                                found.kind(),
                                found.volatility(),
                                found.isStrict(),
                                found.extension()));
    }

    static String callOf(FunctionCatalog functions, int oid) {
        long index = (long) oid - FIRST_OID - CODECS.size();
        FunctionDefinition found =
                index < 0 || index >= functions.definitions().size()
                        ? null
                        : functions.definitions().get((int) index);
        if (found == null || found.isOperator() || found.kind() != FunctionKind.SCALAR)
            throw SqlException.unsupported(
                    "the fast-path call of function "
                            + oid
                            + ", which is no built-in scalar function,");
        List<Signature.Part> parameters = found.signature().parameters();
        return IntStream.range(0, parameters.size())
                .mapToObj(i -> "$" + (i + 1) + "::" + typeName(parameters.get(i).type()))
                .collect(
                        Collectors.joining(
                                ", ",
                                "SELECT pg_catalog." + Identifiers.quote(found.name()) + "(",
                                ")"));
    }

    /// What stands for the function in the catalog, if it has privileges.
    static Optional<CatalogEntry> entry(CatalogObjects objects, long oid) {
        return find(objects, oid)
                .flatMap(found -> BuiltInFunctions.entry(objects.catalog(), found.signature()));
    }

    static int codecOid(SqlType type, String direction) {
        return FIRST_OID + CODECS.indexOf(TypeProperties.codecName(type, direction));
    }

    String name() {
        return signature.name();
    }

    int schemaOid() {
        return extension == null ? Oids.PG_CATALOG : extension.schemaOid();
    }

    /// Whether its name alone may mean a user's routine instead.
    boolean yieldsToRoutine(CatalogObjects objects) {
        return LaterBuiltIns.hasFunction(signature)
                && RoutineInfo.named(objects, QualifiedName.of(name(), 0))
                        .anyMatch(RoutineInfo::hidesLaterBuiltIns);
    }

    boolean isNamed(QualifiedName name) {
        return name().equals(name.name())
                && (name.schema() == null
                        || name.schema()
                                .equals(
                                        extension == null
                                                ? CatalogObjects.PG_CATALOG.name()
                                                : extension.schema()));
    }

    /// The schema and a dot, unless the search path has it.
    String qualifier(CatalogObjects objects) {
        if (yieldsToRoutine(objects)) return "pg_catalog.";
        return extension == null || objects.session().searchPath().contains(extension.schema())
                ? ""
                : Identifiers.quote(extension.schema()) + ".";
    }

    char kindCode() {
        return switch (kind) {
            case SCALAR, SET_RETURNING -> 'f';
            case AGGREGATE -> 'a';
            case WINDOW -> 'w';
        };
    }

    char volatilityCode() {
        return Character.toLowerCase(volatility.name().charAt(0));
    }

    List<Integer> parameterOids() {
        return signature.parameters().stream().map(part -> typeOid(part.type())).toList();
    }

    int resultOid() {
        return typeOid(resultType());
    }

    String nameWithTypes() {
        return signature.parameters().stream()
                .map(part -> typeName(part.type()))
                .collect(Collectors.joining(",", Identifiers.quote(name()) + "(", ")"));
    }

    /// A codec's true parameters have types that do not exist here, so its name alone decides.
    boolean takes(CatalogObjects objects, List<String> typeNames) {
        return CODECS.contains(name())
                || typeNames.stream()
                        .map(type ->
                                objects.session()
                                        .declaredType(Parser.parseTypeName(type))
                                        .asType()
                                        .oid())
                        .toList()
                        .equals(parameterOids());
    }

    String parametersSql() {
        List<String> parts = new ArrayList<>();
        for (Signature.Part part : signature.parameters()) {
            parts.add((part.name() + " " + typeName(part.type())).strip());
        }
        if (signature.isVariadic()) {
            parts.add("VARIADIC " + parts.removeLast());
        }
        return String.join(", ", parts);
    }

    String resultSql() {
        return (kind == FunctionKind.SET_RETURNING ? "SETOF " : "") + typeName(resultType());
    }

    private DeclaredType resultType() {
        return signature.results().size() == 1
                ? signature.results().getFirst().type()
                : new DeclaredType.Concrete(SqlType.RECORD);
    }

    private static FunctionInfo codec(int index) {
        List<Signature.Part> any = List.of(new Signature.Part("", DeclaredType.Polymorphic.ANY));
        return new FunctionInfo(
                FIRST_OID + index,
                new Signature(CODECS.get(index), any, 1, false, any),
                FunctionKind.SCALAR,
                Volatility.STABLE,
                true,
                null);
    }

    /// The name of any type that `pg_proc` refers to.
    static String typeName(long oid) {
        return SqlType.byOid(oid)
                .map(SqlType::displayName)
                .or(() ->
                        Stream.of(DeclaredType.Polymorphic.values())
                                .filter(pseudo -> typeOid(pseudo) == oid)
                                .findFirst()
                                .map(FunctionInfo::typeName))
                .orElse(oid == 0 ? "-" : "???");
    }

    private static String typeName(DeclaredType declared) {
        return switch (declared) {
            case DeclaredType.Concrete(SqlType type) -> type.displayName();
            case DeclaredType.Polymorphic pseudo ->
                    Identifiers.quote(pseudo.name().toLowerCase(Locale.ROOT));
        };
    }

    private static int typeOid(DeclaredType declared) {
        return switch (declared) {
            case DeclaredType.Concrete(SqlType type) -> type.oid();
            case DeclaredType.Polymorphic pseudo ->
                    switch (pseudo) {
                        case ANY -> 2276;
                        case ANYARRAY -> 2277;
                        case ANYELEMENT -> 2283;
                        case ANYNONARRAY -> 2776;
                        case ANYRANGE -> 3831;
                        case ANYMULTIRANGE -> 4537;
                        case ANYENUM -> 3500;
                        case ANYCOMPATIBLE -> 5077;
                        case ANYCOMPATIBLEARRAY -> 5078;
                    };
        };
    }
}
