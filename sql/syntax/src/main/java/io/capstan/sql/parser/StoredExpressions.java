package io.capstan.sql.parser;

import io.capstan.sql.error.SqlException;
import io.capstan.sql.syntax.Expr;
import io.capstan.sql.syntax.Exprs;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.UnaryOperator;

/// Edits the text of an expression that the schema stores, such as a CHECK constraint.
public final class StoredExpressions {
    /// A longer text keeps its parentheses, because each pair costs one parse of the whole.
    private static final int MAX_SIMPLIFIED_LENGTH = 2000;

    private StoredExpressions() {}

    /// Removes every pair of parentheses without which the text still parses to the same tree. Text
    /// that is not one expression stays as it is.
    public static String withoutRedundantParentheses(String text) {
        Optional<Expr> tree =
                text.length() > MAX_SIMPLIFIED_LENGTH ? Optional.empty() : tryParse(text);
        if (tree.isEmpty()) {
            return text;
        }
        // Blanks stand in for removed parentheses, so that the positions in the tree stay equal.
        String blanked = text;
        Deque<Integer> open = new ArrayDeque<>();
        for (var in = new Tokens(text, _ -> {}); !in.at(Token.Kind.END); in.next()) {
            if (in.at("(")) {
                open.push(in.current().start());
            } else if (in.at(")")) {
                String candidate = blank(blank(blanked, open.pop()), in.current().start());
                blanked = tryParse(candidate).equals(tree) ? candidate : blanked;
            }
        }
        return commonCharacters(text, blanked);
    }

    /// Replaces the references to a column. Functions, types and strings of the same name stay.
    public static String renameColumn(String text, String oldName, String newName) {
        Set<Integer> positions = new TreeSet<>();
        Exprs.forEach(
                Parser.parseExpression(text),
                expr -> {
                    if (expr instanceof Expr.ColumnRef column && column.name().equals(oldName)) {
                        positions.add(column.position());
                    }
                });
        var in = new Tokens(text, _ -> {});
        var result = new StringBuilder();
        int copied = 0;
        while (!in.at(Token.Kind.END)) {
            Token name = in.next();
            if (positions.contains(name.position())) {
                while (in.accept(".")) {
                    name = in.next();
                }
                result.append(text, copied, name.start()).append(Identifiers.quote(newName));
                copied = name.end();
            }
        }
        return result.append(text, copied, text.length()).toString();
    }

    /// Whether the text has this identifier, in any role.
    public static boolean hasName(String text, String name) {
        var in = new Tokens(text, _ -> {});
        while (!in.at(Token.Kind.END)) {
            Token token = in.next();
            if (token.isLabel() && token.value().equals(name)) return true;
        }
        return false;
    }

    public static boolean hasWholeRow(String text) {
        return !renameWholeRows(text, _ -> "a").equals(renameWholeRows(text, _ -> "b"));
    }

    /// Replaces the `t` of each `t.*`.
    public static String renameWholeRows(String text, UnaryOperator<String> newName) {
        if (!text.contains(".*")) return text;
        var in = new Tokens(text, _ -> {});
        var result = new StringBuilder();
        int copied = 0;
        while (!in.at(Token.Kind.END)) {
            Token name = in.next();
            if (name.isLabel() && text.startsWith(".*", name.end())) {
                result.append(text, copied, name.start())
                        .append(Identifiers.quote(newName.apply(name.value())));
                copied = name.end();
            }
        }
        return result.append(text, copied, text.length()).toString();
    }

    private static Optional<Expr> tryParse(String text) {
        try {
            return Optional.of(Parser.parseExpression(text));
        } catch (SqlException _) {
            return Optional.empty();
        }
    }

    private static String blank(String text, int index) {
        return text.substring(0, index) + ' ' + text.substring(index + 1);
    }

    private static String commonCharacters(String first, String second) {
        var common = new StringBuilder();
        for (int i = 0; i < first.length(); i++) {
            if (first.charAt(i) == second.charAt(i)) {
                common.append(first.charAt(i));
            }
        }
        return common.toString();
    }
}
