package io.capstan.sql.type;

import java.util.function.BiFunction;
import java.util.function.UnaryOperator;

/// The part of a [Cast] that ignores modifiers, and the first context that allows it.
public record Conversion(
        CastContext context,
        boolean keepsValue,
        boolean isImmutable,
        BiFunction<Object, TypeContext, Object> function) {
    static Conversion relabel(CastContext context) {
        return new Conversion(context, true, true, (value, _) -> value);
    }

    static Conversion immutable(CastContext context, UnaryOperator<Object> function) {
        return new Conversion(context, false, true, (value, _) -> function.apply(value));
    }

    static Conversion stable(
            CastContext context, BiFunction<Object, TypeContext, Object> function) {
        return new Conversion(context, false, false, function);
    }

    Conversion forElements() {
        if (keepsValue) return this;
        return new Conversion(
                context,
                false,
                isImmutable,
                (array, session) ->
                        ((ArrayValue) array)
                                .map(element -> {
                                    session.checkInterrupt();
                                    return function.apply(element, session);
                                }));
    }
}
