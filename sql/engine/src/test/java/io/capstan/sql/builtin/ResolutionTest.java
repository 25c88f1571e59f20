package io.capstan.sql.builtin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.capstan.sql.function.FunctionCatalog;
import io.capstan.sql.function.FunctionKind;
import io.capstan.sql.function.ResolvedCall;
import io.capstan.sql.type.TypeNames;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// How calls find their overloads.
final class ResolutionTest {
    @ParameterizedTest
    @CsvSource({
        "int2, +, int8, int8",
        "int4, +, numeric, numeric",
        "int4, +, float4, float8",
        "date, -, unknown, int4",
        "unknown, ||, unknown, text",
        "varchar, ||, int4, text",
        "int4[], ||, numeric, numeric[]",
        "jsonb, ->, unknown, jsonb"
    })
    void operatorsHaveTheResultTypesOfPostgres(
            String left, String symbol, String right, String result) {
        ResolvedCall call =
                BuiltIns.CATALOG.operator(symbol, TypeNames.parse(left), TypeNames.parse(right));

        assertThat(call.resultType()).isEqualTo(TypeNames.parse(result));
    }

    @ParameterizedTest
    @CsvSource({
        "lower, int4, function lower(integer) does not exist",
        "sum, unknown, function sum(unknown) is not unique",
        "lo_import, text, function lo_import is not supported"
    })
    void aRefusedCallSaysWhy(String name, String type, String message) {
        assertThatThrownBy(() -> BuiltIns.CATALOG.function(name, List.of(TypeNames.parse(type))))
                .hasMessage(message);
    }

    @Test
    void addingFunctionsLeavesTheOriginalCatalogAlone() {
        FunctionCatalog larger =
                BuiltIns.CATALOG.with(registry -> registry.scalar("answer() int4", _ -> 42L));

        assertThat(larger.kindOf("answer")).contains(FunctionKind.SCALAR);
        assertThat(BuiltIns.CATALOG.kindOf("answer")).isEmpty();
    }

    @Test
    void noOverloadIsDefinedTwice() {
        assertThat(
                        BuiltIns.CATALOG.definitions().stream()
                                .map(definition ->
                                        definition.name() + definition.signature().parameters()))
                .doesNotHaveDuplicates();
    }
}
