package io.capstan.sql.type.geometry;

import java.util.stream.DoubleStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// An `lseg`.
public record Segment(Point from, Point to) implements Shape {
    @Override
    public DoubleStream numbers() {
        return DoubleStream.concat(from.numbers(), to.numbers());
    }

    public double length() {
        return from.distance(to);
    }

    public Point center() {
        return new Point((from.x() + to.x()) / 2, (from.y() + to.y()) / 2);
    }

    public double slope() {
        return from.slope(to);
    }

    /// The slope of a perpendicular.
    public double crossSlope() {
        if (Tolerance.equal(from.x(), to.x())) return 0;
        return Tolerance.equal(from.y(), to.y())
                ? Double.POSITIVE_INFINITY
                : (from.x() - to.x()) / (to.y() - from.y());
    }

    public Line line() {
        return Line.through(from, slope());
    }

    public boolean contains(Point point) {
        return Tolerance.equal(point.distance(from) + point.distance(to), length());
    }

    public @Nullable Point crossing(Line other) {
        Point point = line().crossing(other);
        if (point == null || !contains(point)) return null;
        return from.isSame(point) ? from : to.isSame(point) ? to : point;
    }

    public @Nullable Point crossing(Segment other) {
        Point point = crossing(other.line());
        return point != null && other.contains(point) ? point : null;
    }

    public Nearest nearest(Point point) {
        Point closest = nearest(Line.through(point, crossSlope())).point();
        return new Nearest(closest, closest.distance(point));
    }

    public Nearest nearest(Line other) {
        Point point = crossing(other);
        if (point != null) return new Nearest(point, 0);
        double first = other.nearest(from).distance();
        double second = other.nearest(to).distance();
        return first < second ? new Nearest(from, first) : new Nearest(to, second);
    }

    public Nearest nearest(Segment other) {
        Point point = crossing(other);
        if (point != null) return new Nearest(point, 0);
        return Nearest.of(
                Stream.of(
                        nearest(other.from),
                        nearest(other.to),
                        new Nearest(from, other.nearest(from).distance()),
                        new Nearest(to, other.nearest(to).distance())));
    }
}
