package io.capstan.sql.builtin;

import io.capstan.core.Bytes;
import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.function.Arguments;
import io.capstan.sql.function.FunctionRegistry;
import io.capstan.sql.type.ArrayValue;
import io.capstan.sql.type.EnumType;
import java.util.List;

/// The functions that list the labels of an enum. They use only the type of their arguments.
final class EnumFunctions {
    private EnumFunctions() {}

    static void register(FunctionRegistry registry) {
        FunctionRegistry ofType = registry.stable().acceptingNulls();
        ofType.scalar("enum_first(anyenum) anyenum", a -> nonEmptyKeys(a).getFirst());
        ofType.scalar("enum_last(anyenum) anyenum", a -> nonEmptyKeys(a).getLast());
        ofType.scalar("enum_range(anyenum) anyarray", a -> ArrayValue.of(keys(a)));
        ofType.scalar(
                "enum_range(anyenum, anyenum) anyarray",
                a ->
                        ArrayValue.of(
                                keys(a).stream()
                                        .filter(key ->
                                                a.isNull(0) || key.compareTo(a.bytes(0)) >= 0)
                                        .filter(key ->
                                                a.isNull(1) || key.compareTo(a.bytes(1)) <= 0)
                                        .toList()));
        registry.scalar(
                "enum_cmp(anyenum, anyenum) int4",
                a -> (long) Integer.signum(a.bytes(0).compareTo(a.bytes(1))));
    }

    private static List<Bytes> keys(Arguments a) {
        return a.type(0).definition() instanceof EnumType type
                ? type.labels().stream().map(EnumType.Label::key).toList()
                : List.of();
    }

    private static List<Bytes> nonEmptyKeys(Arguments a) {
        List<Bytes> keys = keys(a);
        if (!keys.isEmpty()) return keys;
        throw SqlErrors.of(
                SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE,
                "enum %s contains no values",
                a.type(0).displayName());
    }
}
