package io.capstan.sql.type.vector;

import java.util.Arrays;

/// A fixed rotation that looks random. It keeps lengths and angles, and spreads each dimension over
/// all others, so that the signs of the result describe a direction well.
///
/// The keys of vector indexes depend on every bit of the result: never change the operations or
/// their order. Ailon and Chazelle, The fast Johnson-Lindenstrauss transform (2009).
public final class Rotation {
    private static final int ROUNDS = 4;

    private Rotation() {}

    /// The dimensions of a rotated vector: the next multiple of 64.
    public static int widthFor(int dimensions) {
        return Math.ceilDiv(dimensions, Long.SIZE) * Long.SIZE;
    }

    public static float[] apply(float[] elements) {
        float[] point = Arrays.copyOf(elements, widthFor(elements.length));
        int window = Integer.highestOneBit(point.length);
        for (int round = 0; round < ROUNDS; round++) {
            flipSigns(point, round);
            hadamard(point, round % 2 == 0 ? 0 : point.length - window, window);
            // The two windows may hardly overlap.
            if (window < point.length) mixHalves(point);
        }
        return point;
    }

    private static void flipSigns(float[] point, int round) {
        for (int from = 0; from < point.length; from += Long.SIZE) {
            long signs = (from + round + 1) * 0x9e3779b97f4a7c15L;
            signs = (signs ^ (signs >>> 30)) * 0xbf58476d1ce4e5b9L;
            signs ^= signs >>> 27;
            for (int i = 0; i < Long.SIZE; i++) point[from + i] *= 1 - 2 * (int) (signs >>> i & 1);
        }
    }

    private static void hadamard(float[] point, int from, int length) {
        for (int half = 1; half < length; half *= 2)
            for (int block = from; block < from + length; block += 2 * half)
                butterflies(point, block, half);
        scale(point, from, length, (float) (1 / Math.sqrt(length)));
    }

    private static void mixHalves(float[] point) {
        butterflies(point, 0, point.length / 2);
        scale(point, 0, point.length, (float) Math.sqrt(0.5));
    }

    private static void butterflies(float[] point, int from, int half) {
        for (int i = from; i < from + half; i++) {
            float first = point[i];
            float second = point[i + half];
            point[i] = first + second;
            point[i + half] = first - second;
        }
    }

    private static void scale(float[] point, int from, int length, float factor) {
        for (int i = from; i < from + length; i++) point[i] *= factor;
    }
}
