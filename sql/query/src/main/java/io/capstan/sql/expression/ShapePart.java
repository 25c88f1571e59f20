package io.capstan.sql.expression;

import io.capstan.sql.type.SqlType;
import io.capstan.sql.type.TypeKind;
import io.capstan.sql.type.geometry.Box;
import io.capstan.sql.type.geometry.Point;
import io.capstan.sql.type.geometry.Segment;
import io.capstan.sql.type.geometry.Shape;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// `shape[0]`: a coordinate of a point, a coefficient of a line, or a point of a box or a segment.
public record ShapePart(Expression shape, Expression index) implements Expression {
    public static boolean exists(SqlType type) {
        return !type.isArray()
                && List.of(TypeKind.POINT, TypeKind.LINE, TypeKind.BOX, TypeKind.LSEG)
                        .contains(type.kind());
    }

    @Override
    public SqlType type() {
        return shape.type().kind() == TypeKind.POINT || shape.type().kind() == TypeKind.LINE
                ? SqlType.FLOAT8
                : SqlType.of(TypeKind.POINT);
    }

    @Override
    public @Nullable Object evaluate(Execution execution) {
        var value = (Shape) shape.evaluate(execution);
        if (value == null || !(index.evaluate(execution) instanceof Long position)) return null;
        List<?> parts =
                switch (value) {
                    case Box(Point high, Point low) -> List.of(high, low);
                    case Segment(Point from, Point to) -> List.of(from, to);
                    default -> value.numbers().boxed().toList();
                };
        return position >= 0 && position < parts.size() ? parts.get(position.intValue()) : null;
    }

    @Override
    public List<Expression> operands() {
        return List.of(shape, index);
    }

    @Override
    public String sql() {
        return "(" + shape.sql() + ")[" + index.sql() + "]";
    }
}
