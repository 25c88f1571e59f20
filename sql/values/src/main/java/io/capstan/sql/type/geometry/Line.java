package io.capstan.sql.type.geometry;

import static io.capstan.sql.type.geometry.Tolerance.isZero;

import java.util.stream.DoubleStream;
import org.jspecify.annotations.Nullable;

/// A `line`: the points with `ax + by + c = 0`.
public record Line(double a, double b, double c) implements Shape {
    public static Line through(Point point, double slope) {
        if (Double.isInfinite(slope)) return new Line(-1, 0, point.x());
        return slope == 0
                ? new Line(0, -1, point.y())
                : new Line(slope, -1, point.y() - slope * point.x() + 0.0);
    }

    @Override
    public DoubleStream numbers() {
        return DoubleStream.of(a, b, c);
    }

    public boolean isHorizontal() {
        return isZero(a);
    }

    public boolean isVertical() {
        return isZero(b);
    }

    public double slope() {
        return isZero(a) ? 0 : isZero(b) ? Double.POSITIVE_INFINITY : a / -b;
    }

    public boolean contains(Point point) {
        return isZero(a * point.x() + b * point.y() + c);
    }

    public boolean isSame(Line other) {
        if (Double.isNaN(a + b + c + other.a + other.b + other.c)) return equals(other);
        double ratio = ratio(other);
        return Tolerance.equal(a, ratio * other.a)
                && Tolerance.equal(b, ratio * other.b)
                && Tolerance.equal(c, ratio * other.c);
    }

    public boolean isPerpendicular(Line other) {
        if (isZero(a) || isZero(other.a)) return isZero(isZero(a) ? other.b : b);
        return !isZero(b) && !isZero(other.b) && Tolerance.equal(a * other.a / (b * other.b), -1);
    }

    /// Null if the lines are parallel.
    public @Nullable Point crossing(Line other) {
        if (isZero(b)) return isZero(other.b) ? null : other.crossing(this);
        if (Tolerance.equal(other.a, a * (other.b / b))) return null;
        double x = (b * other.c - other.b * c) / (a * other.b - other.a * b);
        return new Point(x + 0.0, -(a * x + c) / b + 0.0);
    }

    public Nearest nearest(Point point) {
        Point foot =
                through(point, isZero(a) ? Double.POSITIVE_INFINITY : isZero(b) ? 0 : b / a)
                        .crossing(this);
        return foot == null
                ? new Nearest(point, Double.NaN)
                : new Nearest(foot, foot.distance(point));
    }

    public double distance(Line other) {
        return crossing(other) != null
                ? 0
                : Math.abs(c - ratio(other) * other.c) / new Point(a, b).length();
    }

    private double ratio(Line other) {
        return !isZero(other.a) ? a / other.a : !isZero(other.b) ? b / other.b : 1;
    }
}
