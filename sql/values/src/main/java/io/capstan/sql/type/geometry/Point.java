package io.capstan.sql.type.geometry;

import io.capstan.sql.type.number.Floats;
import java.util.stream.DoubleStream;

/// A `point`. Products and quotients are those of complex numbers.
public record Point(double x, double y) implements Shape {
    @Override
    public DoubleStream numbers() {
        return DoubleStream.of(x, y);
    }

    public Point plus(Point other) {
        return new Point(Floats.add(x, other.x), Floats.add(y, other.y));
    }

    public Point minus(Point other) {
        return new Point(Floats.add(x, -other.x), Floats.add(y, -other.y));
    }

    public Point times(Point other) {
        return new Point(
                Floats.add(Floats.multiply(x, other.x), -Floats.multiply(y, other.y)),
                Floats.add(Floats.multiply(x, other.y), Floats.multiply(y, other.x)));
    }

    public Point dividedBy(Point other) {
        double square =
                Floats.add(Floats.multiply(other.x, other.x), Floats.multiply(other.y, other.y));
        Point product = times(new Point(other.x, -other.y));
        return new Point(Floats.divide(product.x, square), Floats.divide(product.y, square));
    }

    public double length() {
        if (Double.isInfinite(x) || Double.isInfinite(y)) return Double.POSITIVE_INFINITY;
        double larger = Math.max(Math.abs(x), Math.abs(y));
        double smaller = Math.min(Math.abs(x), Math.abs(y));
        return smaller == 0
                ? larger
                : larger * Math.sqrt(1 + smaller / larger * (smaller / larger));
    }

    public double distance(Point other) {
        return minus(other).length();
    }

    public double slope(Point other) {
        if (Tolerance.equal(x, other.x)) return Double.POSITIVE_INFINITY;
        return Tolerance.equal(y, other.y) ? 0 : (y - other.y) / (x - other.x);
    }

    public boolean isSame(Point other) {
        return Tolerance.same(x, other.x) && Tolerance.same(y, other.y);
    }
}
