package io.capstan.sql.type.geometry;

import io.capstan.sql.type.number.Floats;
import java.util.Collections;
import java.util.List;
import java.util.stream.DoubleStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A `box`, by its upper right and its lower left corner.
public record Box(Point high, Point low) implements Shape {
    /// The smallest box with these points. NaN is the highest coordinate.
    public static Box around(List<Point> points) {
        List<Double> xs = points.stream().map(Point::x).toList();
        List<Double> ys = points.stream().map(Point::y).toList();
        return new Box(
                new Point(Collections.max(xs), Collections.max(ys)),
                new Point(Collections.min(xs), Collections.min(ys)));
    }

    /// Of 0 and -0, the lower corner gets that of the first point, as in PostgreSQL.
    public static Box between(Point first, Point second) {
        boolean isRight = Double.compare(first.x() + 0.0, second.x() + 0.0) > 0;
        boolean isAbove = Double.compare(first.y() + 0.0, second.y() + 0.0) > 0;
        return new Box(
                new Point((isRight ? first : second).x(), (isAbove ? first : second).y()),
                new Point((isRight ? second : first).x(), (isAbove ? second : first).y()));
    }

    @Override
    public DoubleStream numbers() {
        return diagonal().numbers();
    }

    public Segment diagonal() {
        return new Segment(high, low);
    }

    public Point size() {
        return high.minus(low);
    }

    public double area() {
        return Floats.multiply(size().x(), size().y());
    }

    public List<Point> corners() {
        return List.of(low, new Point(low.x(), high.y()), high, new Point(high.x(), low.y()));
    }

    public boolean contains(Point point) {
        return high.x() >= point.x()
                && low.x() <= point.x()
                && high.y() >= point.y()
                && low.y() <= point.y();
    }

    public boolean contains(Box other) {
        return reaches(other.high, high) && reaches(low, other.low);
    }

    public boolean overlaps(Box other) {
        return reaches(low, other.high) && reaches(other.low, high);
    }

    public @Nullable Box intersection(Box other) {
        if (!overlaps(other)) return null;
        Point top = around(List.of(high, other.high)).low;
        Point bottom = around(List.of(low, other.low)).high;
        return new Box(top, bottom);
    }

    public boolean meets(Segment segment) {
        return contains(segment.from())
                || contains(segment.to())
                || sides().anyMatch(side -> side.crossing(segment) != null);
    }

    public boolean meets(Line line) {
        return sides().anyMatch(side -> side.crossing(line) != null);
    }

    public Nearest nearest(Point point) {
        return contains(point)
                ? new Nearest(point, 0)
                : Nearest.of(sides().map(side -> side.nearest(point)));
    }

    public Nearest nearest(Segment segment) {
        return meets(segment)
                ? new Nearest(segment.nearest(diagonal().center()).point(), 0)
                : Nearest.of(sides().map(side -> side.nearest(segment)));
    }

    private Stream<Segment> sides() {
        return Stream.of(corners().get(1), corners().get(3))
                .flatMap(corner -> Stream.of(new Segment(low, corner), new Segment(high, corner)));
    }

    private static boolean reaches(Point lower, Point upper) {
        return Tolerance.atMost(lower.x(), upper.x()) && Tolerance.atMost(lower.y(), upper.y());
    }
}
