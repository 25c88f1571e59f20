package io.capstan.sql.type.geometry;

import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.type.number.Floats;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;

/// A `circle`.
public record Circle(Point center, double radius) implements Shape {
    @Override
    public DoubleStream numbers() {
        return DoubleStream.of(center.x(), center.y(), radius);
    }

    public double area() {
        return Floats.multiply(Floats.multiply(radius, radius), Math.PI);
    }

    /// The square around the center whose sides are this far from it.
    public Box square(double reach) {
        return new Box(center.plus(new Point(reach, reach)), center.minus(new Point(reach, reach)));
    }

    public Chain polygon(int corners) {
        if (Tolerance.isZero(radius))
            throw new SqlException(
                    SqlState.FEATURE_NOT_SUPPORTED,
                    "cannot convert circle with radius zero to polygon");
        if (corners < 2)
            throw new SqlException(
                    SqlState.INVALID_PARAMETER_VALUE, "must request at least 2 points");
        Chain.checkSize(corners);
        return new Chain(
                IntStream.range(0, corners)
                        .mapToDouble(i -> 2 * Math.PI / corners * i)
                        .mapToObj(angle ->
                                new Point(
                                        center.x() - radius * StrictMath.cos(angle),
                                        center.y() + radius * StrictMath.sin(angle)))
                        .toList(),
                true);
    }
}
