package io.capstan.sql.type.vector;

import io.capstan.sql.type.number.Floats;
import java.util.Arrays;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;

/// A vector that holds all its elements. Each of the two types has a class of its own, because
/// temporary files tell a value's type by its class.
public abstract sealed class DenseVector implements Vector {
    /// A value of `vector`.
    public static final class Single extends DenseVector {
        private Single(float[] elements) {
            super(elements);
        }

        @Override
        public VectorKind kind() {
            return VectorKind.VECTOR;
        }
    }

    /// A value of `halfvec`. Its elements are those floats that 16 bits can represent.
    public static final class Half extends DenseVector {
        private Half(float[] elements) {
            super(elements);
        }

        @Override
        public VectorKind kind() {
            return VectorKind.HALFVEC;
        }
    }

    private enum Operation {
        ADD,
        SUBTRACT,
        MULTIPLY
    }

    private static final int OVERHEAD_BYTES = 32;

    final float[] elements;

    private DenseVector(float[] elements) {
        this.elements = elements;
    }

    /// Takes over the array.
    public static DenseVector of(VectorKind kind, float[] elements) {
        kind.checkDimensions(elements.length);
        for (int i = 0; i < elements.length; i++) elements[i] = kind.element(elements[i]);
        return switch (kind) {
            case VECTOR -> new Single(elements);
            case HALFVEC -> new Half(elements);
            case SPARSEVEC -> throw new IllegalArgumentException("sparsevec is not dense");
        };
    }

    @Override
    public int dimensions() {
        return elements.length;
    }

    /// Indexes count from 0.
    public float element(int index) {
        return elements[index];
    }

    @Override
    public Vector as(VectorKind other) {
        return other == kind() ? this : Vector.of(other, elements.clone());
    }

    public DenseVector plus(DenseVector other) {
        return combine(Operation.ADD, other);
    }

    public DenseVector minus(DenseVector other) {
        return combine(Operation.SUBTRACT, other);
    }

    public DenseVector times(DenseVector other) {
        return combine(Operation.MULTIPLY, other);
    }

    private DenseVector combine(Operation operation, DenseVector other) {
        requireDimensionsOf(other);
        float[] results = new float[elements.length];
        for (int i = 0; i < results.length; i++) {
            float a = elements[i];
            float b = other.elements[i];
            float exact =
                    switch (operation) {
                        case ADD -> a + b;
                        case SUBTRACT -> a - b;
                        case MULTIPLY -> a * b;
                    };
            boolean mayBeZero = operation != Operation.MULTIPLY || a == 0 || b == 0;
            results[i] = (float) Floats.check(kind().round(exact), false, mayBeZero);
        }
        return of(kind(), results);
    }

    public DenseVector concat(DenseVector tail) {
        float[] all = Arrays.copyOf(elements, elements.length + tail.elements.length);
        System.arraycopy(tail.elements, 0, all, elements.length, tail.elements.length);
        return of(kind(), all);
    }

    /// The elements from `from` up to but not including `until`, as far as they exist.
    public DenseVector slice(long from, long until) {
        int first = Math.clamp(from, 0, elements.length);
        int end = Math.clamp(until, first, elements.length);
        return of(kind(), Arrays.copyOfRange(elements, first, end));
    }

    @Override
    public double norm() {
        return Distances.norm(elements);
    }

    @Override
    public DenseVector normalized() {
        return of(kind(), Distances.normalized(elements));
    }

    @Override
    public long sizeBytes() {
        return OVERHEAD_BYTES + (long) Float.BYTES * elements.length;
    }

    @Override
    public final boolean equals(@Nullable Object other) {
        return other instanceof DenseVector vector
                && kind() == vector.kind()
                && Arrays.equals(elements, vector.elements);
    }

    @Override
    public final int hashCode() {
        return Arrays.hashCode(elements);
    }

    @Override
    public String toString() {
        var text = new StringJoiner(",", "[", "]");
        for (float element : elements) text.add(Floats.format(element));
        return text.toString();
    }
}
