package io.capstan.sql.parser;

import io.capstan.sql.syntax.Expr;
import io.capstan.sql.syntax.Exprs;
import java.util.function.Predicate;

/// Edits what stored SQL says about the user's types.
public final class TypeText {
    private TypeText() {}

    /// Shortens `OPERATOR(schema.=)` to `=` if `isVisible` accepts the schema.
    public static String withShortOperators(String text, Predicate<String> isVisible) {
        if (!text.contains("OPERATOR(")) return text;
        var result = new StringBuilder();
        int copied = 0;
        for (var in = new Tokens(text, _ -> {}); !in.at(Token.Kind.END); ) {
            Token first = in.next();
            if (!first.syntax().equals("operator")
                    || !in.accept("(")
                    || !isVisible.test(in.next().value())
                    || !in.accept(".")) continue;
            result.append(text, copied, first.start()).append(in.next().value());
            copied = in.next().end();
        }
        return result.append(text, copied, text.length()).toString();
    }

    /// Writes the column `value` of a domain's check as the keyword that it stands for.
    public static String withValueKeyword(String condition) {
        var text = new QueryText(condition);
        Exprs.forEach(
                Parser.parseExpression(condition),
                expr -> {
                    if (expr instanceof Expr.ColumnRef column)
                        text.replaceQualifiedName(column.position(), "VALUE");
                });
        return text.edited();
    }
}
