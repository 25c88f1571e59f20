package io.capstan.sql.type.vector;

import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlState;

/// A value of `vector`, `halfvec` or `sparsevec`. It is immutable, its elements are finite, and its
/// `toString` is its text in SQL.
public sealed interface Vector permits DenseVector, SparseVector {
    /// Takes over the array.
    static Vector of(VectorKind kind, float[] elements) {
        return kind == VectorKind.SPARSEVEC
                ? SparseVector.ofAll(elements)
                : DenseVector.of(kind, elements);
    }

    VectorKind kind();

    int dimensions();

    /// The same elements, rounded if the other kind needs that.
    Vector as(VectorKind other);

    /// The Euclidean length.
    double norm();

    /// With the same direction and the length 1, or all zeros if it has no direction.
    Vector normalized();

    /// An estimate of the heap that it occupies.
    long sizeBytes();

    default void requireDimensionsOf(Vector other) {
        if (dimensions() != other.dimensions())
            throw SqlErrors.of(
                    SqlState.DATA_EXCEPTION,
                    "different %s dimensions %s and %s",
                    kind().sqlName(),
                    dimensions(),
                    other.dimensions());
    }
}
