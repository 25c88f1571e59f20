package io.capstan.sql.type.geometry;

/// Comparisons of coordinates, for which numbers within a millionth of each other are equal.
public final class Tolerance {
    private static final double EPSILON = 1e-6;

    private Tolerance() {}

    public static boolean equal(double a, double b) {
        return a == b || Math.abs(a - b) <= EPSILON;
    }

    public static boolean differ(double a, double b) {
        return a != b && Math.abs(a - b) > EPSILON;
    }

    public static boolean less(double a, double b) {
        return a + EPSILON < b;
    }

    public static boolean atMost(double a, double b) {
        return a <= b + EPSILON;
    }

    /// NaN equals only itself.
    public static boolean same(double a, double b) {
        return equal(a, b) || (Double.isNaN(a) && Double.isNaN(b));
    }

    static boolean isZero(double a) {
        return equal(a, 0);
    }
}
