package io.capstan.sql.function.extension;

import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.function.AggregateState;
import io.capstan.sql.function.Arguments;
import io.capstan.sql.function.FunctionContext;
import io.capstan.sql.function.FunctionRegistry;
import io.capstan.sql.function.ResolvedCall;
import io.capstan.sql.type.ArrayValue;
import io.capstan.sql.type.SqlType;
import io.capstan.sql.type.number.Floats;
import io.capstan.sql.type.vector.DenseVector;
import io.capstan.sql.type.vector.VectorKind;
import java.util.Arrays;
import java.util.Objects;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// The state of `avg` for vectors: the number of rows, and a `double` sum for each dimension. The
/// rounding depends on the order of the rows, so shards compute no partial states.
///
/// Users' aggregates get its steps as functions, whose state is an array of the count and the sums.
final class VectorAverage implements AggregateState {
    private VectorKind kind = VectorKind.VECTOR;
    private double count;
    private double[] sums = {};

    static void register(FunctionRegistry dense) {
        dense.aggregate("avg(T) T", VectorAverage::new);
        dense.scalar(
                "T_accum(float8[], T) float8[]",
                a -> read(a, 0).plus((DenseVector) a.value(1)).toArray());
        dense.scalar(
                "T_combine(float8[], float8[]) float8[]",
                a -> read(a, 0).plus(read(a, 1)).toArray());
        dense.scalar("T_avg(float8[]) T", a -> read(a, 0).average(kindOf(a.call().resultType())));
    }

    @Override
    public void begin(ResolvedCall call, FunctionContext context) {
        kind = kindOf(call.resultType());
    }

    @Override
    public void add(Arguments row) {
        var _ = plus((DenseVector) row.value(0));
    }

    @Override
    public @Nullable Object result() {
        return average(kind);
    }

    @Override
    public long sizeBytes() {
        return AggregateState.super.sizeBytes() + (long) Double.BYTES * sums.length;
    }

    private VectorAverage plus(DenseVector vector) {
        return plus(
                1, IntStream.range(0, vector.dimensions()).mapToDouble(vector::element).toArray());
    }

    private VectorAverage plus(VectorAverage other) {
        return other.count == 0 ? this : plus(other.count, other.sums);
    }

    private VectorAverage plus(double rows, double[] addends) {
        if (sums.length == 0) {
            sums = addends;
        } else {
            VectorKind.checkExpected(sums.length, addends.length);
            for (int i = 0; i < sums.length; i++) sums[i] = Floats.add(sums[i], addends[i]);
        }
        count += rows;
        return this;
    }

    private @Nullable DenseVector average(VectorKind resultKind) {
        if (count == 0) return null;
        float[] elements = new float[sums.length];
        for (int i = 0; i < elements.length; i++) elements[i] = (float) (sums[i] / count);
        return DenseVector.of(resultKind, elements);
    }

    private ArrayValue toArray() {
        return ArrayValue.of(
                DoubleStream.concat(DoubleStream.of(count), Arrays.stream(sums)).boxed().toList());
    }

    private static VectorAverage read(Arguments a, int index) {
        ArrayValue array = a.array(index);
        if (array.dimensions().size() != 1 || array.elements().stream().anyMatch(Objects::isNull))
            throw SqlErrors.of(
                    SqlState.INVALID_PARAMETER_VALUE, "%s: expected state array", a.call().name());
        double[] numbers =
                array.elements().stream()
                        .mapToDouble(number -> (Double) Objects.requireNonNull(number))
                        .toArray();
        return new VectorAverage().plus(numbers[0], Arrays.copyOfRange(numbers, 1, numbers.length));
    }

    private static VectorKind kindOf(SqlType type) {
        return VectorKind.valueOf(type.kind().name());
    }
}
