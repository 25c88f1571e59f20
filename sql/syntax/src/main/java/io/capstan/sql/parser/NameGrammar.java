package io.capstan.sql.parser;

import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.syntax.QualifiedName;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Names, with and without a schema.
final class NameGrammar {
    private static final Pattern PART_IN_STRING =
            Pattern.compile("\\G\\s*+(?:((?:\"[^\"]*+\")++)|([^\\s.\"][^\\s.]*+))\\s*+(\\.|\\z)");

    private NameGrammar() {}

    static String name(Tokens in) {
        return in.nextIf(in.current().isName()).value();
    }

    static String label(Tokens in) {
        return in.nextIf(in.current().isLabel()).value();
    }

    static List<String> columns(Tokens in) {
        return in.parenthesizedList(NameGrammar::name);
    }

    static List<String> optionalColumns(Tokens in) {
        return in.optionalList(NameGrammar::name);
    }

    static List<String> dotted(Tokens in) {
        return in.listAfter(name(in), ".", NameGrammar::label);
    }

    static QualifiedName qualified(Tokens in) {
        int position = in.position();
        return fromParts(dotted(in), position);
    }

    /// A table's name, with ONLY before it or `*` after it.
    static QualifiedName table(Tokens in) {
        if (in.accept("only")) {
            return (in.at("(") ? in.parenthesized(NameGrammar::tableName) : tableName(in))
                    .withOnly();
        }
        QualifiedName name = tableName(in);
        in.accept("*");
        return name;
    }

    /// PostgreSQL reads `s.*` before it rejects it.
    private static QualifiedName tableName(Tokens in) {
        int position = in.position();
        return fromParts(
                in.listAfter(
                        name(in),
                        ".",
                        _ -> {
                            if (in.accept("*")) throw in.syntaxError();
                            return label(in);
                        }),
                position);
    }

    static QualifiedName fromParts(List<String> parts, int position) {
        return switch (parts.size()) {
            case 1 -> QualifiedName.of(parts.get(0), position);
            case 2 -> new QualifiedName(null, parts.get(0), parts.get(1), position);
            case 3 -> new QualifiedName(parts.get(0), parts.get(1), parts.get(2), position);
            default ->
                    throw Tokens.error(
                            "improper qualified name (too many dotted names): "
                                    + String.join(".", parts),
                            position);
        };
    }

    static QualifiedName inString(String text) {
        List<String> parts = new ArrayList<>();
        Matcher part = PART_IN_STRING.matcher(text);
        while (parts.size() <= 3 && part.find()) {
            String quoted = part.group(1);
            parts.add(
                    Identifiers.truncate(
                            quoted == null
                                    ? Identifiers.fold(part.group(2))
                                    : quoted.substring(1, quoted.length() - 1)
                                            .replace("\"\"", "\"")));
            if (part.group(3).isEmpty()) {
                return fromParts(parts, SqlException.NO_POSITION);
            }
        }
        throw new SqlException(SqlState.INVALID_NAME, "invalid name syntax");
    }
}
