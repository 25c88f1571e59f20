package io.capstan.sql.parser;

import io.capstan.sql.syntax.Expr;
import io.capstan.sql.syntax.Exprs;

/// Edits what stored SQL says about the user's types.
public final class TypeText {
    private TypeText() {}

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
