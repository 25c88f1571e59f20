package io.capstan.sql.binder;

import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The variables of a routine with their values, for a query inside a schema statement.
public record VariableValues(@Nullable Variables variables, Supplier<@Nullable Object[]> values) {
    public static final VariableValues NONE = new VariableValues(null, () -> new Object[0]);
}
