package io.capstan.sql.function;

import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.type.SqlType;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A call of a built-in function with the keyword VARIADIC: the elements of its last argument are
/// the remaining arguments.
public record SpreadCall(ResolvedCall single) implements FunctionBody.Scalar {
    /// Empty unless `name` is a scalar function that takes any number of arguments.
    public static Optional<ResolvedCall> of(
            FunctionCatalog functions, String name, List<SqlType> arguments) {
        SqlType array =
                arguments.getLast().isUnknown() ? SqlType.TEXT.array() : arguments.getLast();
        for (FunctionDefinition overload : functions.overloads(name)) {
            Signature signature = overload.signature();
            if (!signature.isVariadic()
                    || overload.kind() != FunctionKind.SCALAR
                    || signature.parameters().size() != arguments.size()) continue;
            boolean takesAny =
                    signature.parameters().getLast().type() == DeclaredType.Polymorphic.ANY;
            if (!array.hasElements() || (takesAny && arguments.getLast().isUnknown()))
                throw new SqlException(
                        SqlState.DATATYPE_MISMATCH, "VARIADIC argument must be an array");
            ResolvedCall single =
                    overload.resolve(withLast(arguments, List.of(array.element()))).orElse(null);
            if (single == null) continue;
            var definition =
                    new FunctionDefinition(
                            signature,
                            overload.volatility(),
                            overload.isStrict(),
                            new SpreadCall(single));
            return Optional.of(
                    new ResolvedCall(
                            definition,
                            withLast(
                                    single.argumentTypes(),
                                    List.of(single.argumentTypes().getLast().array())),
                            single.resultType()));
        }
        return Optional.empty();
    }

    private static List<SqlType> withLast(List<SqlType> types, List<SqlType> last) {
        return Stream.concat(types.stream().limit(types.size() - 1L), last.stream()).toList();
    }

    /// Only `format` takes a null array for an empty one.
    @Override
    public @Nullable Object apply(Arguments arguments) {
        int last = arguments.count() - 1;
        if (arguments.isNull(last) && !single.name().equals("format")) return null;
        List<@Nullable Object> values =
                new ArrayList<>(Arrays.asList(arguments.all()).subList(0, last));
        if (!arguments.isNull(last)) values.addAll(arguments.array(last).elements());
        List<SqlType> types =
                withLast(
                        single.argumentTypes(),
                        Collections.nCopies(
                                values.size() - last, single.argumentTypes().getLast()));
        return new ResolvedCall(single.definition(), types, single.resultType())
                .invoke(arguments.context(), values.toArray());
    }
}
