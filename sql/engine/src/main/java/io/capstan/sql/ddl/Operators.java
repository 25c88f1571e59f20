package io.capstan.sql.ddl;

import static io.capstan.sql.ddl.RoutineParameters.invalid;

import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.function.DeclaredType;
import io.capstan.sql.schema.OperatorDefinition;
import io.capstan.sql.syntax.AggregateDdl;
import io.capstan.sql.type.SqlType;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// CREATE OPERATOR.
record Operators(SchemaEdit edit) {
    private static final List<String> HINTS =
            List.of("commutator", "negator", "restrict", "join", "hashes", "merges");

    void create(AggregateDdl.CreateOperator create) {
        int schemaOid = edit.schemaFor(create.name());
        var items = new DefinitionItems(edit, "operator", create.items(), Operators::usualName);
        if (!items.has("function")) throw invalid("operator function must be specified");
        if (!items.has("rightarg"))
            throw items.has("leftarg")
                    ? invalid("operator right argument type must be specified")
                            .withDetail("Postfix operators are not supported.")
                    : invalid("operator argument types must be specified");
        List<DeclaredType> operands =
                Stream.of("leftarg", "rightarg").filter(items::has).map(items::type).toList();
        DefinitionItems.Found function = items.function("function", operands);
        List<String> hints =
                HINTS.stream()
                        .flatMap(name -> items.text(name).map(value -> name + "=" + value).stream())
                        .toList();
        if (operands.size() == 1 && items.has("commutator"))
            throw invalid("only binary operators can have commutators");
        if (!function.result().is(SqlType.BOOL) && items.has("negator"))
            throw invalid("only boolean operators can have negators");
        var operator =
                new OperatorDefinition(
                        edit.newId(),
                        schemaOid,
                        create.name().name(),
                        operands,
                        function.result(),
                        function.reference(),
                        hints);
        if (new ObjectLookup(edit).withNameOf(operator).isPresent())
            throw SqlErrors.of(
                    SqlState.DUPLICATE_FUNCTION, "operator %s already exists", operator.name());
        edit.put(operator);
    }

    private static Optional<String> usualName(String item) {
        return switch (item) {
            case "function", "procedure" -> Optional.of("function");
            case "leftarg", "rightarg" -> Optional.of(item);
            case "sort1", "sort2", "ltcmp", "gtcmp" -> Optional.of("merges");
            default -> Optional.of(item).filter(HINTS::contains);
        };
    }
}
