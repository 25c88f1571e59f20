package io.capstan.sql.parser;

import io.capstan.sql.error.SqlException;
import io.capstan.sql.syntax.QualifiedName;
import io.capstan.sql.syntax.SchemaObjectKind;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;

/// Finds and replaces the names of objects in the text of a stored expression.
public final class StoredNames {
    /// What a name stands for, as the tokens around it tell.
    public enum Use {
        RELATION,
        TYPE,
        FUNCTION,
        OPERATOR,
        COLLATION,
        TEXT_SEARCH_DICTIONARY,
        TEXT_SEARCH_CONFIGURATION;

        public boolean fits(SchemaObjectKind kind) {
            return this != RELATION
                    && kind.systemTableOid() == SchemaObjectKind.valueOf(name()).systemTableOid();
        }
    }

    private final String text;
    private final BiFunction<Use, QualifiedName, Optional<String>> replacement;
    private final List<Token> tokens = new ArrayList<>();
    private final StringBuilder result = new StringBuilder();
    private int copied;

    private StoredNames(String text, BiFunction<Use, QualifiedName, Optional<String>> replacement) {
        this.text = text;
        this.replacement = replacement;
        for (var in = new Tokens(text, _ -> {});
                !in.at(Token.Kind.END) && !in.at(Token.Kind.INVALID); ) tokens.add(in.next());
    }

    /// `replacement` gives the SQL for a name, or nothing if the name stays.
    public static String replace(
            String text, BiFunction<Use, QualifiedName, Optional<String>> replacement) {
        var names = new StoredNames(text, replacement);
        for (int i = 0; i < names.tokens.size(); i++) names.visit(i);
        return names.result.append(text, names.copied, text.length()).toString();
    }

    public static String operator(String schema, String symbol) {
        return "OPERATOR(" + Identifiers.quote(schema) + "." + symbol + ")";
    }

    private void visit(int first) {
        Token token = tokens.get(first);
        if (token.kind() == Token.Kind.STRING && isAt(first + 1, "::")) {
            if (isAt(first + 2, "regclass")) visitLiteral(token, Use.RELATION);
            if (isAt(first + 2, "regdictionary")) visitLiteral(token, Use.TEXT_SEARCH_DICTIONARY);
            if (isAt(first + 2, "regconfig")) visitLiteral(token, Use.TEXT_SEARCH_CONFIGURATION);
        }
        if (isAt(first, "operator")
                && isAt(first + 1, "(")
                && isAt(first + 3, ".")
                && isAt(first + 5, ")")) {
            var name =
                    new QualifiedName(
                            null,
                            tokens.get(first + 2).value(),
                            tokens.get(first + 4).value(),
                            token.position());
            replacement
                    .apply(Use.OPERATOR, name)
                    .ifPresent(sql -> put(token, tokens.get(first + 5), sql));
            return;
        }
        if (!token.isLabel() || isAt(first - 1, ".") || isAt(first - 1, "into")) return;
        int last = isAt(first + 1, ".") && first + 2 < tokens.size() ? first + 2 : first;
        Use use =
                isAt(first - 1, "::") || (last > first && followsColumnName(first))
                        ? Use.TYPE
                        : isAt(first - 1, "collate")
                                ? Use.COLLATION
                                : isAt(last + 1, "(") ? Use.FUNCTION : null;
        if (use == null
                || (last == first && token.keyword() != null && !token.isTypeOrFunctionName()))
            return;
        var name =
                new QualifiedName(
                        null,
                        last == first ? null : token.value(),
                        tokens.get(last).value(),
                        token.position());
        replacement.apply(use, name).ifPresent(sql -> put(token, tokens.get(last), sql));
    }

    /// As in the list of columns of a function that returns records.
    private boolean followsColumnName(int index) {
        return (isAt(index - 2, "(") || isAt(index - 2, ",")) && tokens.get(index - 1).isName();
    }

    private void visitLiteral(Token literal, Use use) {
        QualifiedName name;
        try {
            name = Parser.parseQualifiedName(literal.value());
        } catch (SqlException _) {
            return;
        }
        replacement
                .apply(use, name)
                .ifPresent(sql -> put(literal, literal, "'" + sql.replace("'", "''") + "'"));
    }

    private void put(Token first, Token last, String sql) {
        result.append(text, copied, first.start()).append(sql);
        copied = last.end();
    }

    private boolean isAt(int index, String syntax) {
        return index >= 0 && index < tokens.size() && tokens.get(index).syntax().equals(syntax);
    }
}
