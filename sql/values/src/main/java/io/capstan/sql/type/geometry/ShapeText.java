package io.capstan.sql.type.geometry;

import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.type.number.Floats;
import java.util.ArrayList;
import java.util.List;

/// Reads the text of a geometric value (PostgreSQL's manual, 8.8). Most brackets are optional.
public final class ShapeText {
    private final String text;
    private final String typeName;
    private int at;
    private boolean isOpen;

    private ShapeText(String text, String typeName) {
        this.text = text;
        this.typeName = typeName;
    }

    public static Shape parse(String text, String typeName) {
        var in = new ShapeText(text, typeName);
        Shape shape =
                switch (typeName) {
                    case "point" -> in.point();
                    case "line" ->
                            in.accept('{')
                                    ? in.equation()
                                    : lineThrough(
                                            in.segment(), SqlState.INVALID_TEXT_REPRESENTATION);
                    case "lseg" -> in.segment();
                    case "box" -> Box.around(in.points(2, false));
                    case "circle" -> in.circle();
                    default ->
                            new Chain(
                                    in.points(
                                            (int) (text.chars().filter(c -> c == ',').count() + 1)
                                                    / 2,
                                            typeName.equals("path")),
                                    !in.isOpen);
                };
        in.require(text.substring(in.at).isBlank());
        return shape;
    }

    public static Line lineThrough(Segment segment, SqlState otherwise) {
        if (segment.from().isSame(segment.to()))
            throw new SqlException(
                    otherwise, "invalid line specification: must be two distinct points");
        return segment.line();
    }

    private Line equation() {
        var line = new Line(numberBefore(','), numberBefore(','), numberBefore('}'));
        if (line.isHorizontal() && line.isVertical())
            throw new SqlException(
                    SqlState.INVALID_TEXT_REPRESENTATION,
                    "invalid line specification: A and B cannot both be zero");
        return line;
    }

    private Segment segment() {
        List<Point> ends = points(2, true);
        return new Segment(ends.getFirst(), ends.getLast());
    }

    private Circle circle() {
        boolean enclosed = accept('<') || acceptOuterParenthesis(false);
        Point center = point();
        accept(',');
        double radius = number();
        require(!(radius < 0) && (!enclosed || accept('>') || accept(')')));
        return new Circle(center, radius);
    }

    private List<Point> points(int count, boolean mayBeOpen) {
        require(count > 0);
        Chain.checkSize(count);
        isOpen = mayBeOpen && accept('[');
        boolean enclosed = isOpen || acceptOuterParenthesis(true);
        var points = new ArrayList<Point>();
        for (int i = 0; i < count; i++) {
            points.add(point());
            accept(',');
        }
        require(!enclosed || accept(')') || (isOpen && accept(']')));
        return points;
    }

    /// One that does not belong to the first point: another follows it, or perhaps none at all.
    private boolean acceptOuterParenthesis(boolean orOnly) {
        int start = at;
        if (!accept('(')) return false;
        int inside = at;
        boolean isOuter = accept('(') || (orOnly && text.indexOf('(', inside) < 0);
        at = isOuter ? inside : start;
        return isOuter;
    }

    private Point point() {
        boolean enclosed = accept('(');
        return new Point(numberBefore(','), enclosed ? numberBefore(')') : number());
    }

    private double numberBefore(char mark) {
        double value = number();
        require(accept(mark));
        return value;
    }

    private double number() {
        skipSpaces();
        int start = at;
        while (at < text.length()
                && (Character.isLetterOrDigit(text.charAt(at))
                        || "+-.".indexOf(text.charAt(at)) >= 0)) at++;
        try {
            return Floats.parseDouble(text.substring(start, at));
        } catch (SqlException error) {
            require(error.state() != SqlState.INVALID_TEXT_REPRESENTATION);
            throw error;
        }
    }

    private boolean accept(char mark) {
        skipSpaces();
        if (at == text.length() || text.charAt(at) != mark) return false;
        at++;
        return true;
    }

    private void skipSpaces() {
        while (at < text.length() && Character.isWhitespace(text.charAt(at))) at++;
    }

    private void require(boolean holds) {
        if (!holds)
            throw new SqlException(
                    SqlState.INVALID_TEXT_REPRESENTATION,
                    "invalid input syntax for type " + typeName + ": \"" + text + "\"");
    }
}
