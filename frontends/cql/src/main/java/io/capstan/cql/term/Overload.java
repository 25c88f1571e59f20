package io.capstan.cql.term;

import static io.capstan.cql.error.CqlException.check;
import static io.capstan.cql.error.CqlException.invalid;

import io.capstan.core.Bytes;
import io.capstan.cql.type.CqlType;
import io.capstan.cql.type.Scalar;
import java.time.DateTimeException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// One signature of a function. If an argument is null or an empty number or time, so is the
/// result.
record Overload(List<CqlType> parameters, CqlType result, Body body) {
    /// Computes the result.
    interface Body {
        @Nullable Bytes apply(List<Bytes> arguments, Scope scope);
    }

    static Overload unary(CqlType parameter, CqlType result, UnaryOperator<Bytes> body) {
        return new Overload(
                List.of(parameter), result, (arguments, _) -> body.apply(arguments.getFirst()));
    }

    Term applyTo(List<Term> arguments, String name) {
        return new Term.Computed(
                result,
                scope -> {
                    var values = new ArrayList<Bytes>();
                    for (Term argument : arguments) {
                        check(
                                !argument.isUnset(scope),
                                "Invalid unset value for argument in call to function {}",
                                name);
                        Bytes value = argument.evaluate(scope);
                        boolean hasEmpty =
                                result == Scalar.BLOB
                                        || !(parameters.get(values.size()) instanceof Scalar type)
                                        || type.isText()
                                        || type == Scalar.BLOB;
                        if (value == null || (value.isEmpty() && !hasEmpty)) return null;
                        values.add(value);
                    }
                    try {
                        return body.apply(values, scope);
                    } catch (ArithmeticException | DateTimeException e) {
                        throw invalid("Function {} failed: {}", name, e.getMessage());
                    }
                });
    }
}
