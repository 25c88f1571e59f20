package io.capstan.sql.type;

import java.util.AbstractList;
import java.util.List;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// The elements of the array that stands for `IN (SELECT ...)`, when they may lie in the
/// statement's temporary file. No user sees that array, so [ValueLimits] do not apply. Its readers
/// must not copy it.
public abstract class SpilledElements extends AbstractList<@Nullable Object> {
    public abstract boolean hasNull();

    /// Whether an element has this [hash key][Values#hashKey]. `type` is always that of the
    /// elements.
    public abstract boolean has(SqlType type, @Nullable Object hashKey);

    /// Without nulls and duplicates.
    public abstract List<@Nullable Object> sorted(SqlType type);

    /// Converts the elements that are not NULL.
    public abstract SpilledElements map(UnaryOperator<Object> conversion);
}
