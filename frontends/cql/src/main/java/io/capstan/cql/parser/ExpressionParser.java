package io.capstan.cql.parser;

import static io.capstan.cql.error.CqlException.check;

import io.capstan.cql.error.CqlException;
import io.capstan.cql.parser.Token.Sort;
import io.capstan.cql.syntax.Expression;
import io.capstan.cql.syntax.Expression.Kind;
import io.capstan.cql.syntax.Operator;
import io.capstan.cql.syntax.Relation;
import io.capstan.cql.syntax.TypeName;
import io.capstan.cql.type.Scalar;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.UUID;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Reads types, terms, selectors and relations. Only selectors may name columns.
final class ExpressionParser {
    private static final List<String> GENERIC_TYPES =
            List.of("list", "set", "map", "tuple", "frozen");

    private final Tokens in;
    private int markers;
    private boolean selecting;

    ExpressionParser(Tokens in) {
        this.in = in;
    }

    int markers() {
        return markers;
    }

    TypeName type() {
        return in.nested(this::plainType);
    }

    private TypeName plainType() {
        Token first = in.peek();
        if (first.sort() == Sort.STRING) throw CqlException.unsupported("custom types");
        if (in.take("vector", "<")) {
            TypeName element = type();
            in.expect(",");
            String dimension = in.expect(Sort.INTEGER);
            in.expect(">");
            check(dimension.length() < 6, "A vector of {} dimensions is too large", dimension);
            return new TypeName.Vector(element, Integer.parseInt(dimension));
        }
        if (first.sort() == Sort.WORD
                && GENERIC_TYPES.contains(first.text())
                && in.take(first.text(), "<")) {
            List<TypeName> parts = in.separated(",", this::type);
            if (!first.is("tuple") && parts.size() != (first.is("map") ? 2 : 1))
                throw in.unexpected();
            in.expect(">");
            return new TypeName.Generic(first.text(), parts);
        }
        String name = in.name();
        if (in.take(".")) return new TypeName.User(name, in.name());
        Scalar scalar = first.sort() == Sort.WORD ? Scalar.named(name) : null;
        return scalar == null ? new TypeName.User(null, name) : new TypeName.Native(scalar);
    }

    Expression selector() {
        selecting = true;
        Expression selector = term();
        selecting = false;
        return selector;
    }

    Expression term() {
        return in.nested(this::sum);
    }

    private Expression sum() {
        Expression left = product();
        // In `l = [1] + l` the term ends before the column.
        while ((in.at("+") || in.at("-")) && (selecting || !isColumn(1))) {
            in.deepen();
            left = new Expression.Arithmetic(in.next().text().charAt(0), left, product());
        }
        return left;
    }

    boolean isColumn(int ahead) {
        return in.peek(ahead).isName() && !isCall(ahead);
    }

    private boolean isCall(int ahead) {
        return in.peek(ahead + 1).is("(")
                || (in.peek(ahead + 1).is(".") && in.peek(ahead + 3).is("("));
    }

    private Expression product() {
        Expression left = factor();
        while (in.at("*") || in.at("/") || in.at("%")) {
            in.deepen();
            left = new Expression.Arithmetic(in.next().text().charAt(0), left, factor());
        }
        return left;
    }

    private Expression factor() {
        Expression.Literal constant = constant();
        if (constant != null) return constant;
        if (in.take("-")) return new Expression.Negation(in.nested(this::factor));
        if (in.take("null")) return new Expression.Literal(Kind.NULL, "NULL");
        if (atMarker()) return marker();
        if (in.at("[")) return new Expression.ListLiteral(in.enclosed("[", "]", this::term));
        if (in.take("{")) return braces();
        if (in.at("(")) return parentheses();
        if (in.take("cast", "(")) return cast();
        if (in.take("count", "(", "*", ")")) return new Expression.Call(null, "count", List.of());
        if (selecting
                && in.at("count", "(")
                && in.peek(2).text().equals("1")
                && in.peek(3).is(")")) {
            in.next();
            in.enclosed("(", ")", in::next);
            return new Expression.Call(null, "count", List.of());
        }
        if ((in.peek().isName() || in.at("token")) && isCall(0))
            return selecting ? accessed(call()) : call();
        if (!selecting) {
            if (in.peek().isName()) in.next();
            throw in.unexpected();
        }
        return accessed(new Expression.ColumnName(in.name()));
    }

    Expression.@Nullable Literal constant() {
        int skip = in.at("-") ? 1 : 0;
        Token token = in.peek(skip);
        Kind kind =
                switch (token.sort()) {
                    case INTEGER -> Kind.INTEGER;
                    case FLOAT -> Kind.FLOAT;
                    case DURATION -> Kind.DURATION;
                    case STRING -> skip == 0 ? Kind.STRING : null;
                    case UUID -> skip == 0 ? Kind.UUID : null;
                    case HEX -> skip == 0 ? Kind.HEX : null;
                    case WORD ->
                            token.is("nan") || token.is("infinity")
                                    ? Kind.FLOAT
                                    : skip == 0 && (token.is("true") || token.is("false"))
                                            ? Kind.BOOLEAN
                                            : null;
                    case QUOTED_NAME, SYMBOL, END -> null;
                };
        if (kind == null) return null;
        String sign = in.take("-") ? "-" : "";
        in.next();
        return new Expression.Literal(
                kind,
                token.is("nan")
                        ? "NaN"
                        : sign + (token.is("infinity") ? "Infinity" : token.text()));
    }

    boolean atMarker() {
        return in.at("?") || in.at(":");
    }

    Expression marker() {
        String name = in.next().is(":") ? in.name() : null;
        return new Expression.Marker(markers++, name);
    }

    /// The value of a `LIMIT`, `TTL` or `TIMESTAMP`.
    Expression integer() {
        if (atMarker()) return marker();
        return new Expression.Literal(
                Kind.INTEGER, (in.take("-") ? "-" : "") + in.expect(Sort.INTEGER));
    }

    private Expression braces() {
        var elements = new ArrayList<Expression>();
        if (in.take("}")) return new Expression.SetLiteral(elements);
        boolean named = in.peek().isName() && in.peek(1).is(":");
        Supplier<Expression> key = named ? () -> new Expression.ColumnName(in.name()) : this::term;
        elements.add(key.get());
        boolean pairs = in.at(":");
        while (true) {
            if (pairs) {
                in.expect(":");
                elements.add(term());
            }
            if (!in.take(",")) break;
            elements.add(key.get());
        }
        in.expect("}");
        return pairs ? new Expression.MapLiteral(elements) : new Expression.SetLiteral(elements);
    }

    private Expression parentheses() {
        boolean hint = atTypeHint();
        in.expect("(");
        if (hint) {
            TypeName type = type();
            in.expect(")");
            return new Expression.TypeHint(type, in.nested(this::factor));
        }
        var tuple = new Expression.TupleLiteral(in.separated(",", this::term));
        in.expect(")");
        return selecting ? accessed(tuple) : tuple;
    }

    /// Among selectors, `(a)` is a column unless a value follows it.
    private boolean atTypeHint() {
        Token first = in.peek(1);
        if (first.sort() == Sort.WORD && in.peek(2).is("<")) return true;
        int close = in.peek(2).is(".") ? 4 : 2;
        if (!first.isName() || !in.peek(close).is(")")) return false;
        if (!selecting || Scalar.named(first.text()) != null) return true;
        Token next = in.peek(close + 1);
        return next.is("{")
                || next.is("(")
                || next.is("?")
                || next.is("null")
                || (next.isName() && !next.is("as"));
    }

    private Expression cast() {
        Expression value = term();
        in.expect("as");
        if (!(type() instanceof TypeName.Native(Scalar type))) throw in.unexpected();
        in.expect(")");
        return new Expression.Cast(value, type);
    }

    private Expression call() {
        String keyspace = in.peek(1).is(".") ? in.name() : null;
        in.take(".");
        return new Expression.Call(keyspace, in.next().text(), in.enclosed("(", ")", this::term));
    }

    private Expression accessed(Expression whole) {
        Expression value = whole;
        while (in.at(".") || in.at("[")) {
            in.deepen();
            value = in.next().is(".") ? new Expression.Field(value, in.name()) : subscript(value);
        }
        return value;
    }

    private Expression subscript(Expression of) {
        selecting = false;
        Expression from = in.at("..") ? null : term();
        Expression value =
                from == null || in.at("..") ? range(of, from) : new Expression.Element(of, from);
        selecting = true;
        in.expect("]");
        return value;
    }

    private Expression range(Expression of, @Nullable Expression from) {
        in.expect("..");
        return new Expression.Range(of, from, from != null && in.at("]") ? null : term());
    }

    /// A column, or one of its elements or fields.
    Expression target() {
        var column = new Expression.ColumnName(in.name());
        if (in.take(".")) return new Expression.Field(column, in.name());
        if (!in.take("[")) return column;
        Expression key = term();
        in.expect("]");
        return new Expression.Element(column, key);
    }

    Relation relation() {
        if (in.at("(") && !in.peek(2).is(",") && !in.peek(2).is(")")) {
            in.next();
            Relation inner = in.nested(this::relation);
            in.expect(")");
            return inner;
        }
        if (in.at("expr", "(")) throw CqlException.unsupported("custom index expressions");
        if (in.take("token")) return compared(new Expression.Call(null, "token", columns()));
        Expression left = in.at("(") ? new Expression.TupleLiteral(columns()) : target();
        if (left instanceof Expression.Field) throw in.unexpected();
        if (left instanceof Expression.Element) return compared(left);
        if (left instanceof Expression.TupleLiteral && !in.at("in")) {
            if (!in.peek(1).is("(") && !in.peek(1).is("?") && !in.peek(1).is(":"))
                throw in.unexpected();
            return compared(left);
        }
        if (left instanceof Expression.TupleLiteral
                && in.at("in", "(")
                && "()?:".chars().noneMatch(each -> in.peek(2).is(Character.toString(each))))
            throw in.unexpected();
        if (in.take("like")) return new Relation(left, Operator.LIKE, term());
        if (in.take("is", "not", "null"))
            return new Relation(left, Operator.IS_NOT, new Expression.Literal(Kind.NULL, "NULL"));
        return condition(left);
    }

    Relation condition(Expression left) {
        if (in.take("in"))
            return new Relation(
                    left,
                    Operator.IN,
                    atMarker()
                            ? marker()
                            : new Expression.TupleLiteral(in.enclosed("(", ")", this::term)));
        if (!(left instanceof Expression.ColumnName) || !in.take("contains")) return compared(left);
        return new Relation(
                left, in.take("key") ? Operator.CONTAINS_KEY : Operator.CONTAINS, term());
    }

    private Relation compared(Expression left) {
        for (Operator operator : EnumSet.range(Operator.EQ, Operator.NEQ)) {
            if (in.take(operator.toString())) return new Relation(left, operator, term());
        }
        throw in.unexpected();
    }

    private List<Expression> columns() {
        return in.names().stream().<Expression>map(Expression.ColumnName::new).toList();
    }
}
