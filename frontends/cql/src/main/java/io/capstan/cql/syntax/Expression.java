package io.capstan.cql.syntax;

import io.capstan.cql.type.Scalar;
import java.util.List;
import java.util.StringJoiner;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// A term or a selector. `toString` gives the name of a selected column without an alias.
public sealed interface Expression {
    /// How a constant is written.
    enum Kind {
        STRING,
        INTEGER,
        FLOAT,
        BOOLEAN,
        UUID,
        HEX,
        DURATION,
        NULL
    }

    record Literal(Kind kind, String text) implements Expression {
        @Override
        public String toString() {
            return kind == Kind.STRING ? "'" + text + "'" : text;
        }
    }

    /// `?` or `:name`. The index counts the markers of the statement.
    record Marker(int index, @Nullable String name) implements Expression {
        @Override
        public String toString() {
            return "?";
        }
    }

    record ListLiteral(List<Expression> elements) implements Expression {
        @Override
        public String toString() {
            return joined("[", elements, "]");
        }
    }

    /// Without elements it is also the empty map.
    record SetLiteral(List<Expression> elements) implements Expression {
        @Override
        public String toString() {
            return joined("{", elements, "}");
        }
    }

    /// Keys and values in turn. In the literal of a user type, the keys are [ColumnName]s.
    record MapLiteral(List<Expression> elements) implements Expression {
        @Override
        public String toString() {
            var text = new StringJoiner(", ", "{", "}");
            for (int i = 0; i < elements.size(); i += 2)
                text.add(elements.get(i) + ": " + elements.get(i + 1));
            return text.toString();
        }
    }

    /// With one element it may also be a pair of parentheses.
    record TupleLiteral(List<Expression> elements) implements Expression {
        @Override
        public String toString() {
            return joined("(", elements, ")");
        }
    }

    record TypeHint(TypeName type, Expression value) implements Expression {
        @Override
        public String toString() {
            return "(" + type + ")" + value;
        }
    }

    record Cast(Expression value, Scalar type) implements Expression {
        @Override
        public String toString() {
            return "cast(" + value + " as " + type + ")";
        }
    }

    /// `count(*)` has no arguments.
    record Call(@Nullable String keyspace, String name, List<Expression> arguments)
            implements Expression {
        public boolean readsCell() {
            return keyspace == null && List.of("writetime", "maxwritetime", "ttl").contains(name);
        }

        @Override
        public String toString() {
            if (name.equals("count") && arguments.isEmpty()) return name;
            return joined((readsCell() ? "" : "system.") + name + "(", arguments, ")");
        }
    }

    record Arithmetic(char operator, Expression left, Expression right) implements Expression {
        @Override
        public String toString() {
            return left + " " + operator + " " + right;
        }
    }

    record Negation(Expression value) implements Expression {
        @Override
        public String toString() {
            return "-" + value;
        }
    }

    record ColumnName(String name) implements Expression {
        @Override
        public String toString() {
            return name;
        }
    }

    record Field(Expression of, String name) implements Expression {
        @Override
        public String toString() {
            return of + "." + name;
        }
    }

    record Element(Expression of, Expression key) implements Expression {
        @Override
        public String toString() {
            return of + "[" + key + "]";
        }
    }

    record Range(Expression of, @Nullable Expression from, @Nullable Expression to)
            implements Expression {
        @Override
        public String toString() {
            return of + "[" + (from == null ? "" : from) + ".." + (to == null ? "" : to) + "]";
        }
    }

    private static String joined(String open, List<Expression> parts, String close) {
        return parts.stream()
                .map(Expression::toString)
                .collect(Collectors.joining(", ", open, close));
    }
}
