package io.capstan.sql.type.vector;

import java.util.Arrays;

/// The distances between two vectors of one kind.
///
/// Invariants
/// 1. Every processor gives the same bits, since indexes and generated columns store distances, and
///    shards and sessions sort by them. So never reorder or fuse the operations.
/// 2. Each term is a `float`. The terms are added as `double`s by ascending index, and the sum is
///    rounded to a `float`. So results have pgvector's precision and overflow as its do, while the
///    error of a sum does not grow with the dimensions.
public final class Distances {
    /// The elements of two vectors side by side. Indexes at which both are zero may be left out.
    private static final class Pairs {
        final float[] left;
        final float[] right;

        Pairs(float[] left, float[] right) {
            this.left = left;
            this.right = right;
        }

        static Pairs of(Vector a, Vector b) {
            a.requireDimensionsOf(b);
            return switch (a) {
                case DenseVector dense -> new Pairs(dense.elements, ((DenseVector) b).elements);
                case SparseVector sparse -> merge(sparse, (SparseVector) b);
            };
        }

        private static Pairs merge(SparseVector a, SparseVector b) {
            float[] left = new float[a.entryCount() + b.entryCount()];
            float[] right = new float[left.length];
            int count = 0;
            for (int i = 0, j = 0; i < a.entryCount() || j < b.entryCount(); count++) {
                int inA = i < a.entryCount() ? a.indexes[i] : Integer.MAX_VALUE;
                int inB = j < b.entryCount() ? b.indexes[j] : Integer.MAX_VALUE;
                if (inA <= inB) left[count] = a.values[i++];
                if (inB <= inA) right[count] = b.values[j++];
            }
            return new Pairs(Arrays.copyOf(left, count), Arrays.copyOf(right, count));
        }
    }

    private Distances() {}

    public static double euclidean(Vector a, Vector b) {
        return Math.sqrt(squaredEuclidean(a, b));
    }

    public static double squaredEuclidean(Vector a, Vector b) {
        Pairs pairs = Pairs.of(a, b);
        double sum = 0;
        for (int i = 0; i < pairs.left.length; i++) {
            float difference = pairs.left[i] - pairs.right[i];
            float term = difference * difference;
            sum += term;
        }
        return (float) sum;
    }

    public static double taxicab(Vector a, Vector b) {
        Pairs pairs = Pairs.of(a, b);
        double sum = 0;
        for (int i = 0; i < pairs.left.length; i++) sum += Math.abs(pairs.left[i] - pairs.right[i]);
        return (float) sum;
    }

    public static double innerProduct(Vector a, Vector b) {
        Pairs pairs = Pairs.of(a, b);
        return sumOfProducts(pairs.left, pairs.right);
    }

    /// NaN if a vector has only zeros.
    public static double cosine(Vector a, Vector b) {
        Pairs pairs = Pairs.of(a, b);
        double squaredLengths =
                sumOfProducts(pairs.left, pairs.left) * sumOfProducts(pairs.right, pairs.right);
        double similarity = sumOfProducts(pairs.left, pairs.right) / Math.sqrt(squaredLengths);
        return 1 - Math.clamp(similarity, -1.0, 1.0);
    }

    /// The angle between two vectors of length 1, as a share of 180 degrees.
    public static double spherical(Vector a, Vector b) {
        return StrictMath.acos(Math.clamp(innerProduct(a, b), -1.0, 1.0)) / Math.PI;
    }

    private static double sumOfProducts(float[] left, float[] right) {
        double sum = 0;
        for (int i = 0; i < left.length; i++) {
            float term = left[i] * right[i];
            sum += term;
        }
        return (float) sum;
    }

    /// Unlike a distance it has double precision throughout, so it cannot overflow.
    static double norm(float[] elements) {
        double sum = 0;
        for (double element : elements) sum += element * element;
        return Math.sqrt(sum);
    }

    static float[] normalized(float[] elements) {
        double norm = norm(elements);
        float[] scaled = new float[elements.length];
        if (norm == 0) return scaled;
        for (int i = 0; i < scaled.length; i++) scaled[i] = (float) (elements[i] / norm);
        return scaled;
    }
}
