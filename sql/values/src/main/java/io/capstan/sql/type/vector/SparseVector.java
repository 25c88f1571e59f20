package io.capstan.sql.type.vector;

import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.type.number.Floats;
import java.util.Arrays;
import java.util.StringJoiner;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// A value of `sparsevec`. It holds only its *entries*: the elements that are not zero, by
/// ascending index. Indexes count from 0 here and in the binary format, but from 1 in the text.
public final class SparseVector implements Vector {
    /// A vector with more fails with 54000.
    public static final int MAX_ENTRIES = 16_000;

    private static final VectorKind KIND = VectorKind.SPARSEVEC;
    private static final int OVERHEAD_BYTES = 56;

    private final int dimensions;
    final int[] indexes;
    final float[] values;

    private SparseVector(int dimensions, int[] indexes, float[] values) {
        this.dimensions = dimensions;
        this.indexes = indexes;
        this.values = values;
    }

    /// Takes over the arrays.
    public static SparseVector of(int dimensions, int[] indexes, float[] values) {
        KIND.checkDimensions(dimensions);
        checkEntries(indexes.length);
        for (int i = 0; i < indexes.length; i++) {
            if (indexes[i] < 0 || indexes[i] >= dimensions)
                throw KIND.invalid("%s index out of bounds");
            if (i > 0 && indexes[i] < indexes[i - 1])
                throw KIND.invalid("%s indices must be in ascending order");
            if (i > 0 && indexes[i] == indexes[i - 1])
                throw KIND.invalid("%s indices must not contain duplicates");
        }
        for (float value : values)
            if (KIND.element(value) == 0)
                throw KIND.invalid("binary representation of %s cannot contain zero values");
        return new SparseVector(dimensions, indexes, values);
    }

    static SparseVector ofAll(float[] elements) {
        return withoutZeros(
                elements.length, IntStream.range(0, elements.length).toArray(), elements);
    }

    private static SparseVector withoutZeros(int dimensions, int[] indexes, float[] values) {
        int count = 0;
        for (int i = 0; i < indexes.length; i++) {
            if (values[i] == 0) continue;
            indexes[count] = indexes[i];
            values[count++] = values[i];
        }
        return of(dimensions, Arrays.copyOf(indexes, count), Arrays.copyOf(values, count));
    }

    public static void checkEntries(int count) {
        if (count < 0) throw KIND.invalid("%s cannot have negative number of elements");
        if (count > MAX_ENTRIES)
            throw SqlErrors.of(
                    SqlState.PROGRAM_LIMIT_EXCEEDED,
                    "sparsevec cannot have more than %s non-zero elements",
                    MAX_ENTRIES);
    }

    @Override
    public VectorKind kind() {
        return KIND;
    }

    @Override
    public int dimensions() {
        return dimensions;
    }

    public int entryCount() {
        return indexes.length;
    }

    public int index(int entry) {
        return indexes[entry];
    }

    public float value(int entry) {
        return values[entry];
    }

    @Override
    public Vector as(VectorKind other) {
        if (other == KIND) return this;
        other.checkDimensions(dimensions);
        float[] elements = new float[dimensions];
        for (int i = 0; i < indexes.length; i++) elements[indexes[i]] = values[i];
        return DenseVector.of(other, elements);
    }

    @Override
    public double norm() {
        return Distances.norm(values);
    }

    @Override
    public SparseVector normalized() {
        return withoutZeros(dimensions, indexes.clone(), Distances.normalized(values));
    }

    @Override
    public long sizeBytes() {
        return OVERHEAD_BYTES + (long) (Integer.BYTES + Float.BYTES) * indexes.length;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof SparseVector vector
                && dimensions == vector.dimensions
                && Arrays.equals(indexes, vector.indexes)
                && Arrays.equals(values, vector.values);
    }

    @Override
    public int hashCode() {
        return 31 * Arrays.hashCode(indexes) + Arrays.hashCode(values);
    }

    @Override
    public String toString() {
        var text = new StringJoiner(",", "{", "}/" + dimensions);
        for (int i = 0; i < indexes.length; i++)
            text.add((indexes[i] + 1) + ":" + Floats.format(values[i]));
        return text.toString();
    }
}
