package io.capstan.sql.type.geometry;

import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.type.number.Floats;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// A `path` or a `polygon`, which is always closed. It has at least one point. The methods that
/// compare all edges of two chains call `step` for each edge, which may end the work.
public record Chain(List<Point> points, boolean isClosed) implements Shape {
    /// More points are refused with 54000.
    private static final int MAX_POINTS = 1 << 20;

    public Chain {
        checkSize(points.size());
        points = List.copyOf(points);
    }

    static void checkSize(int points) {
        if (points > MAX_POINTS)
            throw new SqlException(SqlState.PROGRAM_LIMIT_EXCEEDED, "too many points requested");
    }

    @Override
    public DoubleStream numbers() {
        return points.stream().flatMapToDouble(Point::numbers);
    }

    public Stream<Segment> edges() {
        return IntStream.range(isClosed ? 0 : 1, points.size())
                .mapToObj(i ->
                        new Segment(
                                points.get(Math.floorMod(i - 1, points.size())), points.get(i)));
    }

    public double length() {
        return edges().mapToDouble(Segment::length).reduce(0, Floats::add);
    }

    public double area() {
        double twice = 0;
        for (int i = 0; i < points.size(); i++) {
            Point next = points.get((i + 1) % points.size());
            twice = twice + points.get(i).x() * next.y() - points.get(i).y() * next.x();
        }
        return Math.abs(twice) / 2;
    }

    /// Around the mean of the points, at their mean distance from it.
    public Circle circle() {
        Point sum = points.stream().reduce(new Point(0, 0), Point::plus);
        var center = new Point(sum.x() / points.size(), sum.y() / points.size());
        return new Circle(
                center,
                points.stream().mapToDouble(center::distance).reduce(0, Floats::add)
                        / points.size());
    }

    /// Whether the point lies on an edge, or a closed chain winds around it.
    public boolean contains(Point point) {
        return edges().anyMatch(edge -> edge.contains(point))
                || (isClosed && edges().mapToInt(edge -> winding(edge, point)).sum() != 0);
    }

    private static int winding(Segment edge, Point point) {
        Point from = edge.from().minus(point);
        Point to = edge.to().minus(point);
        double side = from.x() * to.y() - to.x() * from.y();
        if (from.y() <= 0) return to.y() > 0 && side > 0 ? 1 : 0;
        return to.y() <= 0 && side < 0 ? -1 : 0;
    }

    /// The other's edges are cut where they meet this outline. Each piece lies inside or outside as
    /// a whole.
    public boolean contains(Chain other, Runnable step) {
        return other.edges()
                .allMatch(edge -> {
                    List<Point> cuts =
                            Stream.concat(
                                            Stream.of(edge.from(), edge.to()),
                                            edges().map(edge::crossing).filter(Objects::nonNull))
                                    .sorted(Comparator.comparingDouble(edge.from()::distance))
                                    .toList();
                    return contains(edge.from())
                            && new Chain(cuts, false)
                                    .edges()
                                    .allMatch(piece -> {
                                        step.run();
                                        return contains(piece.center());
                                    });
                });
    }

    public boolean crosses(Chain other, Runnable step) {
        return edges().anyMatch(edge -> {
            step.run();
            return other.edges().anyMatch(second -> edge.crossing(second) != null);
        });
    }

    public boolean overlaps(Chain other, Runnable step) {
        return crosses(other, step)
                || contains(other.points.getFirst())
                || other.contains(points.getFirst());
    }

    /// Whether the points are the same, from any start and in either direction.
    public boolean isSame(Chain other, Runnable step) {
        int size = points.size();
        return size == other.points.size()
                && IntStream.range(0, size)
                        .anyMatch(start -> {
                            step.run();
                            return IntStream.of(1, -1)
                                    .anyMatch(direction ->
                                            IntStream.range(0, size)
                                                    .allMatch(i ->
                                                            points.get(i)
                                                                    .isSame(
                                                                            other.points.get(
                                                                                    Math.floorMod(
                                                                                            start
                                                                                                    + direction
                                                                                                            * i,
                                                                                            size)))));
                        });
    }

    /// To the nearest edge; 0 without one.
    public double distance(Point point) {
        return edges().map(edge -> edge.nearest(point).distance()).min(Double::compare).orElse(0.0);
    }

    public Optional<Double> distance(Chain other, Runnable step) {
        return edges().flatMap(
                        edge -> {
                            step.run();
                            return other.edges().map(second -> edge.nearest(second).distance());
                        })
                .min(Double::compare);
    }
}
