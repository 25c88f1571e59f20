package io.capstan.sql.type;

import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.memory.ValueEstimates;
import io.capstan.sql.type.geometry.Box;
import io.capstan.sql.type.geometry.Chain;
import io.capstan.sql.type.geometry.Circle;
import io.capstan.sql.type.geometry.Line;
import io.capstan.sql.type.geometry.Point;
import io.capstan.sql.type.geometry.Segment;
import io.capstan.sql.type.geometry.Shape;
import io.capstan.sql.type.geometry.ShapeText;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// The geometric types. They have no order, although some have `=` and `<`, which compare areas or
/// lengths.
final class ShapeType<V extends Shape> implements TypeHandler<V> {
    private static final int POINT_BYTES = 40;

    /// The corners of a circle that is cast to a polygon.
    private static final int CIRCLE_CORNERS = 12;

    private final Class<V> valueClass;

    ShapeType(Class<V> valueClass) {
        this.valueClass = valueClass;
    }

    @Override
    public Class<V> valueClass() {
        return valueClass;
    }

    @Override
    public V parse(SqlType type, String text, TypeContext context) {
        context.reserveValue(ValueEstimates.ofParsed(text));
        return valueClass.cast(ShapeText.parse(text, type.kind().typeName));
    }

    @Override
    public String format(SqlType type, V value, TypeContext context) {
        return format(value, context.style());
    }

    private static String format(Shape shape, TextStyle style) {
        return switch (shape) {
            case Point(double x, double y) -> "(" + style.format(x) + "," + style.format(y) + ")";
            case Line line ->
                    line.numbers()
                            .mapToObj(style::format)
                            .collect(Collectors.joining(",", "{", "}"));
            case Segment(Point from, Point to) ->
                    "[" + format(from, style) + "," + format(to, style) + "]";
            case Box(Point high, Point low) -> format(high, style) + "," + format(low, style);
            case Circle(Point center, double radius) ->
                    "<" + format(center, style) + "," + style.format(radius) + ">";
            case Chain(List<Point> points, boolean isClosed) ->
                    points.stream()
                            .map(point -> format(point, style))
                            .collect(
                                    Collectors.joining(
                                            ",", isClosed ? "(" : "[", isClosed ? ")" : "]"));
        };
    }

    @Override
    public V receive(WireReader in, SqlType type, TypeContext context) {
        V shape =
                read(
                        in,
                        type,
                        type.kind() == TypeKind.POLYGON
                                || (type.kind() == TypeKind.PATH && in.u8() != 0));
        boolean isInvalid =
                switch (shape) {
                    case Chain chain -> chain.points().isEmpty();
                    case Circle circle -> circle.radius() < 0;
                    case Line line -> line.isHorizontal() && line.isVertical();
                    default -> false;
                };
        if (isInvalid)
            throw new SqlException(
                    SqlState.INVALID_BINARY_REPRESENTATION,
                    "invalid external \"" + type.name() + "\" value");
        return shape;
    }

    @Override
    public V load(WireReader in, SqlType type) {
        return read(in, type, valueClass == Chain.class && in.u8() != 0);
    }

    private V read(WireReader in, SqlType type, boolean isClosed) {
        return valueClass.cast(
                switch (type.kind()) {
                    case POINT -> point(in);
                    case LINE -> new Line(number(in), number(in), number(in));
                    case LSEG -> new Segment(point(in), point(in));
                    case BOX -> Box.around(List.of(point(in), point(in)));
                    case CIRCLE -> new Circle(point(in), number(in));
                    default ->
                            new Chain(
                                    IntStream.range(0, in.i32()).mapToObj(_ -> point(in)).toList(),
                                    isClosed);
                });
    }

    private static Point point(WireReader in) {
        return new Point(number(in), number(in));
    }

    private static double number(WireReader in) {
        return Double.longBitsToDouble(in.i64());
    }

    @Override
    public void send(WireWriter out, SqlType type, V value, TypeContext context) {
        write(out, value, type.kind() == TypeKind.PATH);
    }

    /// A polygon is stored as a path.
    @Override
    public void store(WireWriter out, SqlType type, V value) {
        write(out, value, true);
    }

    private static void write(WireWriter out, Shape shape, boolean asPath) {
        if (shape instanceof Chain chain)
            (asPath ? out.bool(chain.isClosed()) : out).i32(chain.points().size());
        shape.numbers().forEach(number -> out.i64(Double.doubleToLongBits(number)));
    }

    @Override
    public boolean isComparable() {
        return false;
    }

    @Override
    public long sizeBytes(V value) {
        return POINT_BYTES * (value instanceof Chain chain ? chain.points().size() + 2L : 3);
    }

    @Override
    public @Nullable Conversion conversion(SqlType from, SqlType to) {
        if (from.category() != 'G' || to.category() != 'G') return null;
        return switch (from.kind().typeName + " " + to.kind().typeName) {
            case "point box" ->
                    cast(CastContext.ASSIGNMENT, Point.class, point -> new Box(point, point));
            case "lseg point" -> cast(CastContext.EXPLICIT, Segment.class, Segment::center);
            case "path polygon" ->
                    cast(CastContext.ASSIGNMENT, Chain.class, ShapeType::requireClosed);
            case "box point" ->
                    cast(CastContext.EXPLICIT, Box.class, box -> box.diagonal().center());
            case "box lseg" -> cast(CastContext.EXPLICIT, Box.class, Box::diagonal);
            case "box polygon" ->
                    cast(CastContext.ASSIGNMENT, Box.class, box -> new Chain(box.corners(), true));
            case "box circle" ->
                    cast(
                            CastContext.EXPLICIT,
                            Box.class,
                            box ->
                                    new Circle(
                                            box.diagonal().center(),
                                            box.diagonal().center().distance(box.high())));
            case "polygon point" ->
                    cast(CastContext.EXPLICIT, Chain.class, polygon -> polygon.circle().center());
            case "polygon path" -> cast(CastContext.ASSIGNMENT, Chain.class, polygon -> polygon);
            case "polygon box" ->
                    cast(
                            CastContext.EXPLICIT,
                            Chain.class,
                            polygon -> Box.around(polygon.points()));
            case "polygon circle" -> cast(CastContext.EXPLICIT, Chain.class, Chain::circle);
            case "circle point" -> cast(CastContext.EXPLICIT, Circle.class, Circle::center);
            case "circle box" ->
                    cast(
                            CastContext.EXPLICIT,
                            Circle.class,
                            circle -> circle.square(circle.radius() / Math.sqrt(2)));
            case "circle polygon" ->
                    cast(
                            CastContext.EXPLICIT,
                            Circle.class,
                            circle -> circle.polygon(CIRCLE_CORNERS));
            default -> null;
        };
    }

    private static <S> Conversion cast(
            CastContext context, Class<S> source, Function<S, Shape> function) {
        return Conversion.immutable(context, value -> function.apply(source.cast(value)));
    }

    private static Chain requireClosed(Chain path) {
        if (!path.isClosed())
            throw new SqlException(
                    SqlState.INVALID_PARAMETER_VALUE, "open path cannot be converted to polygon");
        return path;
    }

    @Override
    public char alignment() {
        return 'd';
    }

    @Override
    public String codecPrefix(SqlType type) {
        return type.kind() == TypeKind.POLYGON ? "poly_" : type.name() + "_";
    }
}
