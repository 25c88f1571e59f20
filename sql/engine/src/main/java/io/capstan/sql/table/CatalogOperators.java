package io.capstan.sql.table;

import io.capstan.sql.function.FunctionCatalog;
import io.capstan.sql.function.FunctionDefinition;
import io.capstan.sql.function.Signature;
import io.capstan.sql.function.UserRoutine;
import io.capstan.sql.parser.Identifiers;
import io.capstan.sql.schema.OperatorDefinition;
import io.capstan.sql.schema.SqlCatalog;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// Adds the operators of a catalog to the built-in ones. Each has the name `schema.symbol`, and its
/// bare symbol if the search path finds it.
record CatalogOperators(CatalogRoutines routines) {
    FunctionCatalog added(VisibleObjects visible) {
        SqlCatalog catalog = routines.catalog();
        List<OperatorDefinition> operators =
                catalog.objects(OperatorDefinition.class).stream()
                        .filter(visible.byFullName())
                        .toList();
        if (operators.isEmpty()) return routines.builtIns();
        List<FunctionDefinition> added = new ArrayList<>();
        for (OperatorDefinition operator : operators)
            added.add(callable(operator, schemaOf(operator) + "." + operator.name()));
        FunctionCatalog builtIns = routines.builtIns();
        for (String schema : visible.searchPath()) {
            for (OperatorDefinition operator : operators) {
                if (!schemaOf(operator).equals(schema) || !visible.byBareName().test(operator))
                    continue;

                boolean hidden =
                        Stream.concat(
                                        visible.beforeBuiltIns().searchPath().contains(schema)
                                                ? Stream.empty()
                                                : builtIns.overloads(operator.name()).stream(),
                                        added.stream())
                                .anyMatch(other -> hides(other, operator));
                if (!hidden) added.add(callable(operator, operator.name()));
            }
        }
        return builtIns.withOperators(added, visible.isPrinted());
    }

    private static boolean hides(FunctionDefinition other, OperatorDefinition operator) {
        return other.name().equals(operator.name())
                && other.signature().parameters().stream()
                        .map(Signature.Part::type)
                        .toList()
                        .equals(operator.operands());
    }

    private String schemaOf(OperatorDefinition operator) {
        return routines.catalog().schema(operator.schemaOid()).name();
    }

    private FunctionDefinition callable(OperatorDefinition operator, String name) {
        FunctionDefinition function = routines.function(operator.function(), operator.operands());
        var identity =
                new UserRoutine.Identity(
                        operator.oid(),
                        "OPERATOR("
                                + Identifiers.quote(schemaOf(operator))
                                + "."
                                + operator.name()
                                + ")",
                        false,
                        routines.areOfPresent());
        return new FunctionDefinition(
                Signature.of(name, operator.operands(), operator.result()),
                function.volatility(),
                function.isStrict(),
                new UserRoutine.OperatorBody(identity, function));
    }
}
