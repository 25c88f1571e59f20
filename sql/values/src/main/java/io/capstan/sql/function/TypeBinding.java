package io.capstan.sql.function;

import io.capstan.core.Invariant;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.type.Casts;
import io.capstan.sql.type.CommonType;
import io.capstan.sql.type.RangeTypes;
import io.capstan.sql.type.SqlType;
import io.capstan.sql.type.TypeKind;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Matches the argument types of a call to one signature, and finds what its polymorphic types
/// stand for.
final class TypeBinding {
    private final List<SqlType> identical = new ArrayList<>();
    private final List<SqlType> compatible = new ArrayList<>();

    /// The range type of `anyrange` and `anymultirange`.
    private @Nullable SqlType range;

    /// Signatures have `citext` without its oid and schema, which only an argument knows.
    private SqlType citext = SqlType.of(TypeKind.CITEXT);

    private TypeBinding() {}

    /// Unless it `ignoresDomains`, a domain is another `anyelement` than its base type, and no
    /// enum.
    static boolean fits(Signature signature, List<SqlType> arguments, boolean ignoresDomains) {
        var binding = new TypeBinding();
        return signature.accepts(arguments.size())
                && binding.bindAll(signature, arguments)
                && (ignoresDomains || binding.hasFittingDomains(signature));
    }

    private boolean hasFittingDomains(Signature signature) {
        return identical.stream()
                .allMatch(type ->
                        type.hasDomainOf(identical.getFirst())
                                && !(type.isDomain() && takesEnum(signature)));
    }

    private static boolean takesEnum(Signature signature) {
        return signature.parameters().stream()
                .anyMatch(part -> part.type() == DeclaredType.Polymorphic.ANYENUM);
    }

    static ResolvedCall resolve(FunctionDefinition definition, List<SqlType> arguments) {
        Signature signature = definition.signature();
        var binding = new TypeBinding();
        Invariant.check(
                binding.bindAll(signature, arguments), "the arguments do not fit %s", signature);
        var types = new ArrayList<SqlType>();
        for (int i = 0; i < arguments.size(); i++) {
            DeclaredType parameter = signature.parameter(i);
            types.add(
                    parameter == DeclaredType.Polymorphic.ANY
                                    || (definition.extension() != null
                                            && arguments.get(i).is(SqlType.RECORD))
                            ? arguments.get(i)
                            : binding.concrete(parameter));
        }
        return CollatedCalls.adapt(
                new ResolvedCall(
                        definition, List.copyOf(types), binding.result(signature.results())),
                arguments);
    }

    private boolean bindAll(Signature signature, List<SqlType> arguments) {
        for (int i = 0; i < arguments.size(); i++) {
            if (!arguments.get(i).isUnknown() && !bind(signature.parameter(i), arguments.get(i)))
                return false;
        }
        if (identical.isEmpty() && takesEnum(signature)) return false;
        return compatible.isEmpty() || CommonType.find(compatible).isPresent();
    }

    private boolean bind(DeclaredType parameter, SqlType argument) {
        if (argument.kind() == TypeKind.CITEXT)
            citext = argument.withoutDomains().scalar().withCollation(null);
        return switch (parameter) {
            case DeclaredType.Concrete(SqlType type) -> Casts.isImplicit(argument, type);
            case DeclaredType.Polymorphic.ANYRANGE ->
                    RangeTypes.isRange(argument) && bindRange(argument);
            case DeclaredType.Polymorphic.ANYMULTIRANGE ->
                    RangeTypes.isMultirange(argument) && bindRange(argument);
            case DeclaredType.Polymorphic polymorphic -> bindPolymorphic(polymorphic, argument);
        };
    }

    private boolean bindPolymorphic(DeclaredType.Polymorphic parameter, SqlType argument) {
        if (parameter == DeclaredType.Polymorphic.ANY) return true;
        if (parameter == DeclaredType.Polymorphic.ANYENUM && !argument.isEnum()) return false;
        if (argument.hasElements()
                ? parameter == DeclaredType.Polymorphic.ANYNONARRAY
                : parameter.isArray()) return false;
        SqlType element = parameter.isArray() ? argument.element() : argument;
        (parameter.allowsCasts() ? compatible : identical).add(element);
        return parameter.allowsCasts()
                || element.is(identical.getFirst())
                || identical.getFirst().is(element);
    }

    private boolean bindRange(SqlType argument) {
        if (range == null) range = RangeTypes.rangeOf(argument);
        return range.is(RangeTypes.rangeOf(argument))
                && bindPolymorphic(
                        DeclaredType.Polymorphic.ANYELEMENT, RangeTypes.elementOf(argument));
    }

    private SqlType range() {
        if (range != null) return range;
        throw new SqlException(
                SqlState.DATATYPE_MISMATCH,
                "could not determine polymorphic type "
                        + (identical.isEmpty() ? "" : "anyrange ")
                        + "because input has type unknown");
    }

    private SqlType result(List<Signature.Part> columns) {
        if (columns.size() == 1) return concrete(columns.getFirst().type());
        return SqlType.record(
                columns.stream()
                        .map(column -> new SqlType.Field(column.name(), concrete(column.type())))
                        .toList());
    }

    private SqlType concrete(DeclaredType declared) {
        return switch (declared) {
            case DeclaredType.Concrete(SqlType type) ->
                    type.kind() == TypeKind.CITEXT && type.definition() == null ? citext : type;
            case DeclaredType.Polymorphic.ANYRANGE -> range();
            case DeclaredType.Polymorphic.ANYMULTIRANGE -> RangeTypes.multirangeOf(range());
            case DeclaredType.Polymorphic type ->
                    type.isArray() ? arrayOf(element(type)) : element(type);
        };
    }

    private SqlType element(DeclaredType.Polymorphic type) {
        if (!type.allowsCasts() && identical.isEmpty())
            throw new SqlException(
                    SqlState.DATATYPE_MISMATCH,
                    "could not determine polymorphic type because input has type unknown");
        return CommonType.of("argument", type.allowsCasts() ? compatible : identical)
                .withoutTypmod();
    }

    private static SqlType arrayOf(SqlType element) {
        if (element.isArray())
            throw new SqlException(
                            SqlState.UNDEFINED_OBJECT,
                            "could not find array type for data type " + element.displayName())
                    .because(SqlException.Reason.NOT_OF_CATALOG);
        return element.array();
    }
}
