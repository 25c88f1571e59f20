package io.capstan.sql.type.vector;

import java.util.List;

/// Points that are compared with one other point at a time. Their width is a multiple of four.
///
/// They are held by dimension, not by point. So the compiler computes many products side by side
/// without reordering any sum, and every processor gives the same bits. The keys of vector indexes
/// depend on these.
public final class Points {
    private final float[][] byDimension;
    private final float[] halfSquares;

    Points(List<float[]> points) {
        byDimension = new float[points.getFirst().length][points.size()];
        halfSquares = new float[points.size()];
        for (int number = 0; number < halfSquares.length; number++) {
            float[] point = points.get(number);
            for (int i = 0; i < point.length; i++) byDimension[i][number] = point[i];
            halfSquares[number] = (float) (product(point, point) / 2);
        }
    }

    /// The inner product.
    public static double product(float[] left, float[] right) {
        double sum = 0;
        for (int i = 0; i < left.length; i++) sum += (double) left[i] * right[i];
        return sum;
    }

    int count() {
        return halfSquares.length;
    }

    /// Half the squared length of the point with this number.
    public float halfSquare(int number) {
        return halfSquares[number];
    }

    /// The inner product of each point with `other`.
    public float[] productsWith(float[] other) {
        float[] sums = new float[halfSquares.length];
        for (int i = 0; i < other.length; i += 4) addFour(sums, other, i);
        return sums;
    }

    private void addFour(float[] sums, float[] other, int from) {
        float[] first = byDimension[from];
        float[] second = byDimension[from + 1];
        float[] third = byDimension[from + 2];
        float[] fourth = byDimension[from + 3];
        float a = other[from];
        float b = other[from + 1];
        float c = other[from + 2];
        float d = other[from + 3];
        for (int i = 0; i < sums.length; i++)
            sums[i] += (a * first[i] + b * second[i]) + (c * third[i] + d * fourth[i]);
    }

    /// The number of the point at the least Euclidean distance; of equal ones the first.
    public int nearestTo(float[] other) {
        float[] products = productsWith(other);
        int nearest = 0;
        for (int number = 1; number < products.length; number++)
            if (halfSquares[number] - products[number] < halfSquares[nearest] - products[nearest])
                nearest = number;
        return nearest;
    }
}
