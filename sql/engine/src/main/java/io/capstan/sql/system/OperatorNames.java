package io.capstan.sql.system;

import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.parser.Identifiers;
import io.capstan.sql.parser.Parser;
import io.capstan.sql.schema.OperatorDefinition;
import io.capstan.sql.syntax.QualifiedName;
import io.capstan.sql.type.SqlType;
import io.capstan.sql.type.TypeKind;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Converts between the oids of operators and their names: `+` for `regoper`, `+(integer,integer)`
/// for `regoperator`.
record OperatorNames(CatalogObjects objects, TypeKind kind) {
    private static final Pattern WITH_OPERANDS = Pattern.compile("([^(]++)\\(([^,]++),([^,]+)\\)");

    /// @param operands the oids of their types; one for a prefix operator
    private record Operator(int oid, int schemaOid, String symbol, List<Integer> operands) {}

    Optional<String> name(long oid) {
        return withOid(oid)
                .map(operator ->
                        (isFoundWithoutSchema(operator)
                                        ? ""
                                        : Identifiers.quote(
                                                        objects.schema(operator.schemaOid())
                                                                .orElseThrow()
                                                                .name())
                                                + ".")
                                + operator.symbol()
                                + (kind == TypeKind.REGOPER ? "" : operandsText(operator)));
    }

    Optional<Boolean> isVisible(long oid) {
        return withOid(oid).map(this::isFoundWithoutSchema);
    }

    long oid(String text) {
        return find(text)
                .orElseThrow(() ->
                        candidates(text).isEmpty()
                                ? new SqlException(
                                        SqlState.UNDEFINED_FUNCTION,
                                        "operator does not exist: " + text)
                                : new SqlException(
                                        SqlState.AMBIGUOUS_FUNCTION,
                                        "more than one operator named " + text));
    }

    Optional<Long> find(String text) {
        return Optional.of(candidates(text))
                .filter(all -> all.size() == 1)
                .map(all -> (long) all.getFirst().oid());
    }

    private List<Operator> candidates(String text) {
        if (kind == TypeKind.REGOPER) return named(Parser.parseQualifiedName(text), List.of());
        Matcher parts = WITH_OPERANDS.matcher(text.strip());
        if (!parts.matches())
            throw new SqlException(
                    SqlState.INVALID_TEXT_REPRESENTATION,
                    "expected an operator and the types of two operands in parentheses; NONE stands for a missing one");
        return named(
                Parser.parseQualifiedName(parts.group(1)),
                Stream.of(parts.group(2), parts.group(3))
                        .map(this::typeOid)
                        .dropWhile(oid -> oid == 0)
                        .toList());
    }

    private int typeOid(String name) {
        return name.strip().equalsIgnoreCase("none")
                ? 0
                : objects.session().declaredType(Parser.parseTypeName(name)).asType().oid();
    }

    private boolean isFoundWithoutSchema(Operator operator) {
        return named(
                        QualifiedName.of(operator.symbol(), SqlException.NO_POSITION),
                        operator.operands())
                .equals(List.of(operator));
    }

    private List<Operator> named(QualifiedName name, List<Integer> operands) {
        List<Operator> all =
                Stream.concat(
                                FunctionInfo.operators(objects)
                                        .filter(each -> each.name().equals(name.name()))
                                        .map(OperatorNames::of),
                                objects.catalog().objects(OperatorDefinition.class).stream()
                                        .filter(each -> each.name().equals(name.name()))
                                        .map(OperatorNames::of))
                        .toList();
        Stream<Operator> found =
                (name.schema() == null ? objects.session().searchPath() : List.of(name.schema()))
                        .stream()
                                .flatMap(schema -> objects.schema(schema).stream())
                                .flatMap(schema ->
                                        all.stream()
                                                .filter(each -> each.schemaOid() == schema.oid()));
        return (kind == TypeKind.REGOPER
                        ? found
                        : found.filter(each -> each.operands().equals(operands)).limit(1))
                .toList();
    }

    private Optional<Operator> withOid(long oid) {
        return objects.catalog()
                .object(OperatorDefinition.class, (int) oid)
                .map(OperatorNames::of)
                .or(() -> FunctionInfo.find(objects, oid, true).map(OperatorNames::of));
    }

    private static Operator of(OperatorDefinition defined) {
        return new Operator(
                defined.oid(),
                defined.schemaOid(),
                defined.name(),
                defined.identityArguments().stream().map(SqlType::oid).toList());
    }

    private static Operator of(FunctionInfo builtIn) {
        return new Operator(
                builtIn.oid(), builtIn.schemaOid(), builtIn.name(), builtIn.parameterOids());
    }

    private String operandsText(Operator operator) {
        return operator.operands().stream()
                .map(type ->
                        ObjectNames.name(
                                objects.session(), TypeKind.REGTYPE, Integer.toUnsignedLong(type)))
                .collect(
                        Collectors.joining(
                                ",", operator.operands().size() == 1 ? "(NONE," : "(", ")"));
    }
}
