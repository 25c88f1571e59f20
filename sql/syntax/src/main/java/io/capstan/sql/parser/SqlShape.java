package io.capstan.sql.parser;

import io.capstan.sql.error.SqlException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// SQL without data: every constant becomes `?`, and comments are left out. Any text may be passed,
/// also one that was cut short.
public final class SqlShape {
    /// A longer result ends with an ellipsis.
    private static final int MAX_CHARACTERS = 2_048;

    /// In other statements even a bare word can be a value, as in `SET app.token = abc`.
    private static final Pattern QUOTES_ITS_VALUES =
            Pattern.compile(
                    "(?i)\\(|(select|insert|update|delete|merge|with|values|table|prepare|execute|declare|explain|call)\\b");

    private static final int TOKENS_OF_OTHERS = 3;

    /// The start of a statement about a table, up to the table's name. No value can stand there.
    private static final Pattern UP_TO_TABLE =
            Pattern.compile(
                    "(?i)(copy|truncate|lock|analy[sz]e|vacuum|cluster|reindex|refresh|(create( unique)? index( NAME){0,5}? on)|((create|alter|drop)( \\w+)? (table|index|view)))"
                            .concat(
                                    "( (table|index|only|if|not|exists|concurrently|materialized|view|full|freeze|verbose|analyze|\\([a-z_, ]*\\))(?= ))* NAME(\\.NAME){0,2}")
                            .replace("NAME", "(?:[\\p{L}\\w$]++|(?:\"[^\"]*+\")++)"));

    private static final int MAX_TOKENS_UP_TO_TABLE = 24;

    private SqlShape() {}

    public static String ofStatement(String text) {
        String start = of(text, TOKENS_OF_OTHERS);
        if (QUOTES_ITS_VALUES.matcher(start).lookingAt()) return ofExpression(text);
        String longer = of(text, MAX_TOKENS_UP_TO_TABLE);
        Matcher table = UP_TO_TABLE.matcher(longer);
        if (!table.lookingAt()) return start;
        return table.end() == longer.length() ? longer : table.group() + " …";
    }

    public static String ofExpression(String text) {
        return of(text, Integer.MAX_VALUE);
    }

    private static String of(String text, int maxTokens) {
        var shape = new StringBuilder();
        try {
            var lexer = new Lexer(text, _ -> {});
            int end = 0;
            for (int count = 0; ; count++) {
                Token token = lexer.next();
                if (token.kind() == Token.Kind.END) return shape.toString();
                if (count == maxTokens
                        || shape.length() > MAX_CHARACTERS
                        || token.kind() == Token.Kind.INVALID) break;
                if (count > 0 && token.start() > end) shape.append(' ');
                end = token.end();
                shape.append(
                        isConstant(token) || end - token.start() > MAX_CHARACTERS
                                ? "?"
                                : text.substring(token.start(), end));
            }
        } catch (SqlException _) {
            // The rest may be an unfinished string.
        }
        return shape + " …";
    }

    private static boolean isConstant(Token token) {
        return switch (token.kind()) {
            case STRING, BIT_STRING, INTEGER, DECIMAL -> true;
            case WORD -> token.value().equals("true") || token.value().equals("false");
            case QUOTED_NAME, PARAMETER, SYMBOL, OPERATOR, INVALID, END -> false;
        };
    }
}
