package io.capstan.sql.function.geometry;

import io.capstan.sql.error.SqlState;
import io.capstan.sql.function.Arguments;
import io.capstan.sql.function.FunctionRegistry;
import io.capstan.sql.type.geometry.Box;
import io.capstan.sql.type.geometry.Chain;
import io.capstan.sql.type.geometry.Circle;
import io.capstan.sql.type.geometry.Line;
import io.capstan.sql.type.geometry.Point;
import io.capstan.sql.type.geometry.Segment;
import io.capstan.sql.type.geometry.Shape;
import io.capstan.sql.type.geometry.ShapeText;
import io.capstan.sql.type.geometry.Tolerance;
import io.capstan.sql.type.number.Floats;
import java.util.function.BinaryOperator;
import java.util.function.DoubleBinaryOperator;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Builds, moves and measures shapes.
public final class ShapeFunctions {
    private final FunctionRegistry registry;

    private ShapeFunctions(FunctionRegistry registry) {
        this.registry = registry;
    }

    public static void register(FunctionRegistry registry) {
        var functions = new ShapeFunctions(registry);
        functions.registerConstructors();
        functions.registerMeasures();
        functions.transform("+", Point::plus, (radius, _) -> radius);
        functions.transform("-", Point::minus, (radius, _) -> radius);
        functions.transform("*", Point::times, Floats::multiply);
        functions.transform("/", Point::dividedBy, Floats::divide);
        new ShapeRelations(registry).register();
    }

    private void registerConstructors() {
        registry.scalar("point(float8, float8) point", a -> new Point(a.float8(0), a.float8(1)));
        registry.scalar("lseg(point, point) lseg", ShapeFunctions::segment);
        registry.scalar(
                "line(point, point) line",
                a -> ShapeText.lineThrough(segment(a), SqlState.INVALID_PARAMETER_VALUE));
        registry.scalar(
                "box(point, point) box", a -> Box.between((Point) a.value(0), (Point) a.value(1)));
        registry.scalar(
                "circle(point, float8) circle", a -> new Circle((Point) a.value(0), a.float8(1)));
        registry.scalar(
                "polygon(int4, circle) polygon", a -> ((Circle) a.value(1)).polygon(a.int4(0)));
        registry.scalar(
                "bound_box(box, box) box",
                a ->
                        Box.around(
                                Stream.of(a.value(0), a.value(1))
                                        .flatMap(box -> ((Box) box).corners().stream())
                                        .toList()));
        registry.scalar("+(path, path) path", a -> joined((Chain) a.value(0), (Chain) a.value(1)));
        unary("pclose", "path", "path", (Chain path) -> new Chain(path.points(), true));
        unary("popen", "path", "path", (Chain path) -> new Chain(path.points(), false));
        unary("diagonal", "box", "lseg", Box::diagonal);
    }

    private void registerMeasures() {
        unary("area", "box", "float8", Box::area);
        unary("area", "circle", "float8", Circle::area);
        unary("area", "path", "float8", (Chain path) -> path.isClosed() ? path.area() : null);
        unary("center @@", "box", "point", (Box box) -> box.diagonal().center());
        unary("center @@", "circle", "point", Circle::center);
        unary("@@", "lseg", "point", Segment::center);
        unary("@@", "polygon", "point", (Chain polygon) -> polygon.circle().center());
        unary("width", "box", "float8", (Box box) -> box.size().x());
        unary("height", "box", "float8", (Box box) -> box.size().y());
        unary("radius", "circle", "float8", Circle::radius);
        unary(
                "diameter",
                "circle",
                "float8",
                (Circle circle) -> Floats.multiply(circle.radius(), 2));
        unary("length @-@", "lseg", "float8", Segment::length);
        unary("length @-@", "path", "float8", Chain::length);
        unary("npoints #", "path", "int4", (Chain path) -> (long) path.points().size());
        unary("npoints #", "polygon", "int4", (Chain polygon) -> (long) polygon.points().size());
        unary("isclosed", "path", "bool", Chain::isClosed);
        unary("isopen", "path", "bool", (Chain path) -> !path.isClosed());
        unary("ishorizontal ?-", "line", "bool", Line::isHorizontal);
        unary("isvertical ?|", "line", "bool", Line::isVertical);
        unary(
                "ishorizontal ?-",
                "lseg",
                "bool",
                (Segment segment) -> Tolerance.equal(segment.from().y(), segment.to().y()));
        unary(
                "isvertical ?|",
                "lseg",
                "bool",
                (Segment segment) -> Tolerance.equal(segment.from().x(), segment.to().x()));
        registry.scalar("slope(point, point) float8", a -> segment(a).slope());
    }

    /// `resize` gets a circle's radius and the length of the point.
    private void transform(String symbol, BinaryOperator<Point> move, DoubleBinaryOperator resize) {
        registry.forTypes("point", "box", "path", "circle")
                .scalar(
                        symbol + "(T, point) T",
                        a -> {
                            var by = (Point) a.value(1);
                            return switch (a.value(0)) {
                                case Box(Point high, Point low) ->
                                        Box.between(move.apply(high, by), move.apply(low, by));
                                case Chain path ->
                                        new Chain(
                                                path.points().stream()
                                                        .map(point -> move.apply(point, by))
                                                        .toList(),
                                                path.isClosed());
                                case Circle(Point center, double radius) ->
                                        new Circle(
                                                move.apply(center, by),
                                                resize.applyAsDouble(radius, by.length()));
                                default -> move.apply((Point) a.value(0), by);
                            };
                        });
    }

    @SuppressWarnings("unchecked") // The signature names the type of the class.
    private <S extends Shape> void unary(
            String names, String type, String result, Function<S, @Nullable Object> function) {
        for (String name : names.split(" ", -1))
            registry.scalar(name + "(" + type + ") " + result, a -> function.apply((S) a.value(0)));
    }

    private static Segment segment(Arguments a) {
        return new Segment((Point) a.value(0), (Point) a.value(1));
    }

    private static @Nullable Chain joined(Chain a, Chain b) {
        return a.isClosed() || b.isClosed()
                ? null
                : new Chain(
                        Stream.concat(a.points().stream(), b.points().stream()).toList(), false);
    }
}
