package io.capstan.sql.function.geometry;

import static io.capstan.sql.type.geometry.Tolerance.atMost;
import static io.capstan.sql.type.geometry.Tolerance.equal;
import static io.capstan.sql.type.geometry.Tolerance.less;

import io.capstan.sql.function.FunctionRegistry;
import io.capstan.sql.type.geometry.Box;
import io.capstan.sql.type.geometry.Chain;
import io.capstan.sql.type.geometry.Circle;
import io.capstan.sql.type.geometry.Line;
import io.capstan.sql.type.geometry.Nearest;
import io.capstan.sql.type.geometry.Point;
import io.capstan.sql.type.geometry.Segment;
import io.capstan.sql.type.geometry.Shape;
import io.capstan.sql.type.geometry.Tolerance;
import java.util.List;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/// The operators that relate two shapes.
record ShapeRelations(FunctionRegistry registry) {
    /// `step` checks for cancellation.
    @FunctionalInterface
    private interface Relation<A, B> {
        @Nullable Object apply(A a, B b, Runnable step);
    }

    void register() {
        registerPositions();
        registerSizes();
        registerContainment();
        registerCrossings();
        registerDirections();
        registerDistances();
    }

    private void registerPositions() {
        position("<<", true, (a, b) -> less(a.high().x(), b.low().x()));
        position(">>", true, (a, b) -> less(b.high().x(), a.low().x()));
        position("<<|", true, (a, b) -> less(a.high().y(), b.low().y()));
        position("|>>", true, (a, b) -> less(b.high().y(), a.low().y()));
        position("&<", false, (a, b) -> atMost(a.high().x(), b.high().x()));
        position("&>", false, (a, b) -> atMost(b.low().x(), a.low().x()));
        position("&<|", false, (a, b) -> atMost(a.high().y(), b.high().y()));
        position("|&>", false, (a, b) -> atMost(b.low().y(), a.low().y()));
        test("<^", "box, box", (Box a, Box b, Runnable _) -> atMost(a.high().y(), b.low().y()));
        test(">^", "box, box", (Box a, Box b, Runnable _) -> atMost(b.high().y(), a.low().y()));
        test("<^", "point, point", (Point a, Point b, Runnable _) -> less(a.y(), b.y()));
        test(">^", "point, point", (Point a, Point b, Runnable _) -> less(b.y(), a.y()));
    }

    private void position(String symbol, boolean ofPoints, BiPredicate<Box, Box> holds) {
        for (String type :
                ofPoints
                        ? List.of("point", "box", "polygon", "circle")
                        : List.of("box", "polygon", "circle"))
            test(
                    symbol,
                    type + ", " + type,
                    (Shape a, Shape b, Runnable _) -> holds.test(bounds(a), bounds(b)));
    }

    private static Box bounds(Shape shape) {
        return switch (shape) {
            case Point point -> new Box(point, point);
            case Circle circle -> circle.square(circle.radius());
            case Chain chain -> Box.around(chain.points());
            default -> (Box) shape;
        };
    }

    private void registerSizes() {
        for (String types : List.of("box, box", "circle, circle", "path, path", "lseg, lseg")) {
            test("<", types, (Shape a, Shape b, Runnable _) -> less(size(a), size(b)));
            test("<=", types, (Shape a, Shape b, Runnable _) -> atMost(size(a), size(b)));
            test(">", types, (Shape a, Shape b, Runnable _) -> less(size(b), size(a)));
            test(">=", types, (Shape a, Shape b, Runnable _) -> atMost(size(b), size(a)));
            test(
                    "=",
                    types,
                    (Shape a, Shape b, Runnable _) ->
                            a instanceof Segment x
                                    ? isSame(x, (Segment) b)
                                    : equal(size(a), size(b)));
        }
        test(
                "<>",
                "circle, circle",
                (Circle a, Circle b, Runnable _) -> Tolerance.differ(a.area(), b.area()));
        test("<>", "lseg, lseg", (Segment a, Segment b, Runnable _) -> !isSame(a, b));
        test("<>", "point, point", (Point a, Point b, Runnable _) -> !a.isSame(b));
        test("=", "line, line", (Line a, Line b, Runnable _) -> a.isSame(b));
        test("~=", "point, point", (Point a, Point b, Runnable _) -> a.isSame(b));
        test("~=", "box, box", (Box a, Box b, Runnable _) -> isSame(a.diagonal(), b.diagonal()));
        test(
                "~=",
                "circle, circle",
                (Circle a, Circle b, Runnable _) ->
                        a.center().isSame(b.center()) && Tolerance.same(a.radius(), b.radius()));
        test("~=", "polygon, polygon", Chain::isSame);
    }

    private static double size(Shape shape) {
        return switch (shape) {
            case Box box -> box.area();
            case Circle circle -> circle.area();
            case Chain path -> path.points().size();
            default -> ((Segment) shape).length();
        };
    }

    private static boolean isSame(Segment a, Segment b) {
        return a.from().isSame(b.from()) && a.to().isSame(b.to());
    }

    private void registerContainment() {
        contains("box", "point", (Box a, Point b, Runnable _) -> a.contains(b));
        contains("box", "box", (Box a, Box b, Runnable _) -> a.contains(b));
        contains("path", "point", (Chain a, Point b, Runnable _) -> a.contains(b));
        contains("polygon", "point", (Chain a, Point b, Runnable _) -> a.contains(b));
        contains("polygon", "polygon", (Chain a, Chain b, Runnable step) -> a.contains(b, step));
        contains(
                "circle",
                "point",
                (Circle a, Point b, Runnable _) -> a.center().distance(b) <= a.radius());
        contains(
                "circle",
                "circle",
                (Circle a, Circle b, Runnable _) ->
                        atMost(a.center().distance(b.center()), a.radius() - b.radius()));
        test("<@", "point, line", (Point a, Line b, Runnable _) -> b.contains(a));
        test("<@", "point, lseg", (Point a, Segment b, Runnable _) -> b.contains(a));
        test(
                "<@",
                "lseg, line",
                (Segment a, Line b, Runnable _) -> b.contains(a.from()) && b.contains(a.to()));
        test(
                "<@",
                "lseg, box",
                (Segment a, Box b, Runnable _) -> b.contains(a.from()) && b.contains(a.to()));
    }

    private <A, B> void contains(String outer, String inner, Relation<A, B> holds) {
        test("@>", outer + ", " + inner, holds);
        test("<@", inner + ", " + outer, (B b, A a, Runnable step) -> holds.apply(a, b, step));
    }

    private void registerCrossings() {
        test("&& ?#", "box, box", (Box a, Box b, Runnable _) -> a.overlaps(b));
        test("&&", "polygon, polygon", Chain::overlaps);
        test(
                "&&",
                "circle, circle",
                (Circle a, Circle b, Runnable _) ->
                        atMost(a.center().distance(b.center()), a.radius() + b.radius()));
        test("?#", "path, path", Chain::crosses);
        test("?#", "lseg, lseg", (Segment a, Segment b, Runnable _) -> a.crossing(b) != null);
        test("?#", "lseg, line", (Segment a, Line b, Runnable _) -> a.crossing(b) != null);
        test("?#", "lseg, box", (Segment a, Box b, Runnable _) -> b.meets(a));
        test("?#", "line, line", (Line a, Line b, Runnable _) -> a.crossing(b) != null);
        test("?#", "line, box", (Line a, Box b, Runnable _) -> b.meets(a));
        add("#(lseg, lseg) point", (Segment a, Segment b, Runnable _) -> a.crossing(b));
        add("#(line, line) point", (Line a, Line b, Runnable _) -> a.crossing(b));
        add("#(box, box) box", (Box a, Box b, Runnable _) -> a.intersection(b));
    }

    private void registerDirections() {
        test(
                "?- ishorizontal",
                "point, point",
                (Point a, Point b, Runnable _) -> equal(a.y(), b.y()));
        test(
                "?| isvertical",
                "point, point",
                (Point a, Point b, Runnable _) -> equal(a.x(), b.x()));
        test("?|| isparallel", "line, line", (Line a, Line b, Runnable _) -> a.crossing(b) == null);
        test(
                "?|| isparallel",
                "lseg, lseg",
                (Segment a, Segment b, Runnable _) -> equal(a.slope(), b.slope()));
        test("?-| isperp", "line, line", (Line a, Line b, Runnable _) -> a.isPerpendicular(b));
        test(
                "?-| isperp",
                "lseg, lseg",
                (Segment a, Segment b, Runnable _) -> equal(a.slope(), b.crossSlope()));
    }

    private void registerDistances() {
        distance("point", "point", (Point a, Point b, Runnable _) -> a.distance(b));
        distance("point", "line", (Point a, Line b, Runnable _) -> b.nearest(a).distance());
        distance("point", "lseg", (Point a, Segment b, Runnable _) -> b.nearest(a).distance());
        distance("point", "box", (Point a, Box b, Runnable _) -> b.nearest(a).distance());
        distance("point", "path", (Point a, Chain b, Runnable _) -> b.distance(a));
        distance(
                "point",
                "polygon",
                (Point a, Chain b, Runnable _) -> b.contains(a) ? 0 : b.distance(a));
        distance(
                "point",
                "circle",
                (Point a, Circle b, Runnable _) ->
                        Math.max(0, a.distance(b.center()) - b.radius()));
        distance("line", "line", (Line a, Line b, Runnable _) -> a.distance(b));
        distance("lseg", "line", (Segment a, Line b, Runnable _) -> a.nearest(b).distance());
        distance("lseg", "lseg", (Segment a, Segment b, Runnable _) -> a.nearest(b).distance());
        distance("lseg", "box", (Segment a, Box b, Runnable _) -> b.nearest(a).distance());
        distance(
                "box",
                "box",
                (Box a, Box b, Runnable _) ->
                        a.diagonal().center().distance(b.diagonal().center()));
        distance(
                "path",
                "path",
                (Chain a, Chain b, Runnable step) -> a.distance(b, step).orElse(null));
        distance(
                "polygon",
                "polygon",
                (Chain a, Chain b, Runnable step) ->
                        a.overlaps(b, step) ? 0 : a.distance(b, step).orElseThrow());
        distance(
                "circle",
                "circle",
                (Circle a, Circle b, Runnable _) ->
                        Math.max(0, a.center().distance(b.center()) - (a.radius() + b.radius())));
        distance(
                "circle",
                "polygon",
                (Circle a, Chain b, Runnable _) ->
                        b.contains(a.center())
                                ? 0
                                : Math.max(0, b.distance(a.center()) - a.radius()));
        add("##(point, line) point", (Point a, Line b, Runnable _) -> point(b.nearest(a)));
        add("##(point, lseg) point", (Point a, Segment b, Runnable _) -> point(b.nearest(a)));
        add("##(point, box) point", (Point a, Box b, Runnable _) -> point(b.nearest(a)));
        add("##(lseg, box) point", (Segment a, Box b, Runnable _) -> point(b.nearest(a)));
        add(
                "##(lseg, lseg) point",
                (Segment a, Segment b, Runnable _) ->
                        a.slope() == b.slope() ? null : point(b.nearest(a)));
        add(
                "##(line, lseg) point",
                (Line a, Segment b, Runnable _) ->
                        a.slope() == b.slope() ? null : point(b.nearest(a)));
    }

    private static @Nullable Point point(Nearest nearest) {
        return Double.isNaN(nearest.distance()) ? null : nearest.point();
    }

    private <A, B> void distance(String left, String right, Relation<A, B> measure) {
        add("<->(" + left + ", " + right + ") float8", measure);
        if (!left.equals(right))
            add(
                    "<->(" + right + ", " + left + ") float8",
                    (B b, A a, Runnable step) -> measure.apply(a, b, step));
    }

    private <A, B> void test(String names, String types, Relation<A, B> holds) {
        for (String name : names.split(" ", -1)) add(name + "(" + types + ") bool", holds);
    }

    @SuppressWarnings("unchecked") // The signature names the types of the classes.
    private <A, B> void add(String signature, Relation<A, B> relation) {
        registry.scalar(
                signature,
                a -> relation.apply((A) a.value(0), (B) a.value(1), a.context()::checkInterrupt));
    }
}
