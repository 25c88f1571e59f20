package io.capstan.cql.term;

import static io.capstan.cql.error.CqlException.check;

import io.capstan.core.Bytes;
import io.capstan.cql.type.CqlType;
import io.capstan.cql.type.Numbers;
import io.capstan.cql.type.Scalar;
import java.util.List;
import java.util.function.BinaryOperator;

/// The three functions that compare vectors of floats. Like Cassandra's, they give 1 for equal unit
/// vectors.
final class Similarities {
    private Similarities() {}

    static Overload of(String name, CqlType vector) {
        return new Overload(
                List.of(vector, vector),
                Scalar.FLOAT,
                (arguments, _) ->
                        Numbers.of(
                                Scalar.FLOAT,
                                compute(name, arguments.getFirst(), arguments.getLast())));
    }

    private static float compute(String name, Bytes one, Bytes other) {
        float product = dotProduct(one, other);
        if (name.endsWith("product")) return (1 + product) / 2;
        if (name.endsWith("euclidean"))
            return 1 / (1 + sum(one, other, (a, b) -> (a - b) * (a - b)));
        double lengths = Math.sqrt((double) dotProduct(one, one) * dotProduct(other, other));
        check(lengths > 0, "Function similarity_cosine doesn't support all-zero vectors.");
        return (1 + (float) (product / lengths)) / 2;
    }

    private static float dotProduct(Bytes one, Bytes other) {
        return sum(one, other, (a, b) -> a * b);
    }

    private static float sum(Bytes one, Bytes other, BinaryOperator<Float> term) {
        float sum = 0;
        for (int at = 0; at < one.length(); at += Float.BYTES)
            sum +=
                    term.apply(
                            Float.intBitsToFloat(one.intAt(at)),
                            Float.intBitsToFloat(other.intAt(at)));
        return sum;
    }
}
