package io.capstan.sql.parser;

import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.syntax.Expr;
import io.capstan.sql.syntax.QualifiedName;
import io.capstan.sql.syntax.TypeName;
import java.util.ArrayList;
import java.util.List;

/// Names of types, and literals that begin with one.
final class TypeGrammar {
    private static final int FLOAT4_BITS = 24;
    private static final int FLOAT8_BITS = 53;

    private TypeGrammar() {}

    static TypeName type(Tokens in) {
        in.refuse("setof", "SETOF");
        TypeName element = scalarType(in);
        return acceptArrayBounds(in)
                ? new TypeName(element.name(), element.modifiers(), true, element.intervalFields())
                : element;
    }

    static TypeName scalarType(Tokens in) {
        return scalarType(in, List.of(1));
    }

    /// Whether a keyword starts a literal such as `time '12:00'`, rather than naming a column.
    static boolean atKeywordLiteral(Tokens in) {
        return switch (in.syntax()) {
            case "int", "integer", "smallint", "bigint", "real", "boolean" -> beforeStringOr(in);
            case "float", "numeric", "decimal", "dec", "varchar", "interval" ->
                    beforeStringOr(in, "(");
            case "char", "character", "nchar", "bit" -> beforeStringOr(in, "(", "varying");
            case "time", "timestamp" -> beforeStringOr(in, "(", "with", "without");
            case "national" -> in.at("national", "char") || in.at("national", "character");
            case "double" -> in.at("double", "precision");
            default -> false;
        };
    }

    static Expr keywordLiteral(Tokens in) {
        int position = in.position();
        if (in.at("interval") && beforeStringOr(in)) {
            in.next();
            Expr text = LiteralGrammar.stringLiteral(in);
            return new Expr.Cast(text, intervalWithFields(in, position), text.position());
        }
        return literal(in, scalarType(in, List.of()));
    }

    /// `B'101'` is `'b101'::"bit"`, with the type and the text at the same position.
    static Expr bitLiteral(Tokens in) {
        Token token = in.next();
        return new Expr.Cast(
                new Expr.StringLiteral(token.value(), token.position()),
                builtIn("bit", List.of(), token.position()),
                token.position());
    }

    /// The string after a type's name.
    static Expr literal(Tokens in, TypeName type) {
        Expr text = LiteralGrammar.stringLiteral(in);
        return new Expr.Cast(text, type, text.position());
    }

    static TypeName withModifiers(QualifiedName name, List<Expr> modifiers) {
        List<Integer> numbers = new ArrayList<>();
        for (Expr modifier : modifiers) {
            if (!(modifier instanceof Expr.IntegerLiteral(long value, int _))
                    || value != (int) value) {
                throw new UnsupportedSyntaxException(
                        "a type modifier that is not an integer", name.position());
            }
            numbers.add((int) value);
        }
        return new TypeName(name, List.copyOf(numbers), false, null);
    }

    private static TypeName scalarType(Tokens in, List<Integer> defaultLength) {
        int position = in.position();
        if (in.accept("double", "precision")) {
            return builtIn("float8", List.of(), position);
        }
        if (in.current().isTypeOrFunctionName()) {
            List<String> parts = in.listAfter(in.next().value(), ".", NameGrammar::label);
            return withModifiers(
                    NameGrammar.fromParts(parts, position),
                    in.optionalList(ExpressionGrammar::expression));
        }
        if (in.accept("bit")) {
            boolean varying = in.accept("varying");
            return in.at("(")
                    ? withModifiers(
                            QualifiedName.builtIn(varying ? "varbit" : "bit", position),
                            in.optionalList(ExpressionGrammar::expression))
                    : builtIn(
                            varying ? "varbit" : "bit",
                            varying ? List.of() : defaultLength,
                            position);
        }
        String word =
                in.accept("national")
                        ? in.expectAny("char", "character")
                        : in.expectAny(
                                "int",
                                "integer",
                                "smallint",
                                "bigint",
                                "real",
                                "boolean",
                                "float",
                                "numeric",
                                "decimal",
                                "dec",
                                "varchar",
                                "char",
                                "character",
                                "nchar",
                                "time",
                                "timestamp",
                                "interval");
        return switch (word) {
            case "int", "integer" -> builtIn("int4", List.of(), position);
            case "smallint" -> builtIn("int2", List.of(), position);
            case "bigint" -> builtIn("int8", List.of(), position);
            case "real" -> builtIn("float4", List.of(), position);
            case "boolean" -> builtIn("bool", List.of(), position);
            case "float" -> builtIn(in.at("(") ? floatOfBits(in) : "float8", List.of(), position);
            case "numeric", "decimal", "dec" ->
                    withModifiers(
                            QualifiedName.builtIn("numeric", position),
                            in.optionalList(ExpressionGrammar::expression));
            case "time", "timestamp" -> timeType(in, word, position);
            case "interval" ->
                    in.at("(")
                            ? builtIn(word, size(in), position)
                            : intervalWithFields(in, position);
            default ->
                    word.equals("varchar") || in.accept("varying")
                            ? builtIn("varchar", size(in), position)
                            : builtIn("bpchar", in.at("(") ? size(in) : defaultLength, position);
        };
    }

    private static String floatOfBits(Tokens in) {
        int position = in.following().position();
        int bits = in.parenthesized(LiteralGrammar::unsignedInt);
        if (bits < 1 || bits > FLOAT8_BITS) {
            String bound = bits < 1 ? "at least 1 bit" : "less than 54 bits";
            throw new SqlException(
                            SqlState.INVALID_PARAMETER_VALUE,
                            "precision for type float must be " + bound)
                    .at(position);
        }
        return bits <= FLOAT4_BITS ? "float4" : "float8";
    }

    private static TypeName timeType(Tokens in, String word, int position) {
        List<Integer> precision = size(in);
        if (in.accept("with", "time")) {
            in.expect("zone");
            return builtIn(word + "tz", precision, position);
        }
        in.acceptPhrase("without", "time", "zone");
        return builtIn(word, precision, position);
    }

    private static TypeName intervalWithFields(Tokens in, int position) {
        if (!in.atAny("year", "month", "day", "hour", "minute", "second")) {
            return builtIn("interval", List.of(), position);
        }
        String fields = in.next().value();
        String[] lastFields =
                switch (fields) {
                    case "year" -> new String[] {"month"};
                    case "day" -> new String[] {"hour", "minute", "second"};
                    case "hour" -> new String[] {"minute", "second"};
                    case "minute" -> new String[] {"second"};
                    default -> new String[0];
                };
        if (lastFields.length > 0 && in.accept("to")) {
            fields += " to " + in.expectAny(lastFields);
        }
        List<Integer> precision = fields.endsWith("second") ? size(in) : List.of();
        return new TypeName(QualifiedName.builtIn("interval", position), precision, false, fields);
    }

    /// The number and size of dimensions are not part of an array's type, in PostgreSQL too.
    private static boolean acceptArrayBounds(Tokens in) {
        if (in.accept("array")) {
            if (in.accept("[")) {
                LiteralGrammar.unsignedInt(in);
                in.expect("]");
            }
            return true;
        }
        boolean array = in.at("[");
        while (in.accept("[")) {
            if (!in.at("]")) {
                LiteralGrammar.unsignedInt(in);
            }
            in.expect("]");
        }
        return array;
    }

    private static List<Integer> size(Tokens in) {
        return in.at("(") ? List.of(in.parenthesized(LiteralGrammar::unsignedInt)) : List.of();
    }

    private static boolean beforeStringOr(Tokens in, String... words) {
        return in.following().kind() == Token.Kind.STRING
                || List.of(words).contains(in.following().syntax());
    }

    private static TypeName builtIn(String name, List<Integer> modifiers, int position) {
        return new TypeName(QualifiedName.builtIn(name, position), modifiers, false, null);
    }
}
