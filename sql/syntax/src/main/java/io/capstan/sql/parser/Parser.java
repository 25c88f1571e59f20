package io.capstan.sql.parser;

import io.capstan.sql.error.Notice;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.syntax.Expr;
import io.capstan.sql.syntax.QualifiedName;
import io.capstan.sql.syntax.Query;
import io.capstan.sql.syntax.Statement;
import io.capstan.sql.syntax.TypeName;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;

/// Parses SQL text. Invalid text fails with a [SqlException] that points at the error.
public final class Parser {
    /// A deeper tree fails with 54001, so recursive walks fit in a thread's default stack. An
    /// operator, a pair of parentheses, a join and a UNION count one level, a call three and a
    /// subquery about four.
    public static final int MAX_DEPTH = 300;

    /// A longer list, or chain of AND or OR, fails with 54000.
    public static final int MAX_LIST_ITEMS = 100_000;

    /// A text with more tokens fails with 54000. This bounds the memory of its trees.
    public static final int MAX_TOKENS = 2_000_000;

    private Parser() {}

    public static List<Statement> parse(String text) {
        return parse(text, _ -> {});
    }

    /// Parses statements with semicolons between them, and leaves out the empty ones.
    public static List<Statement> parse(String text, Consumer<Notice> notices) {
        return parse(text, notices, _ -> {});
    }

    /// `texts` receives the text of each statement.
    public static List<Statement> parse(
            String text, Consumer<Notice> notices, Consumer<StatementText> texts) {
        var in = new Tokens(text, notices);
        List<Statement> statements = new ArrayList<>();
        while (!in.at(Token.Kind.END)) {
            Token first = in.current();
            boolean isEmpty = in.accept(";");
            if (!isEmpty) in.add(statements, wholeStatement(in));
            StatementText read = in.endStatement(first, isEmpty);
            if (!isEmpty) texts.accept(read);
        }
        return Collections.unmodifiableList(statements);
    }

    /// What the text means while `standard_conforming_strings` is off: `'a\n'` becomes `E'a\n'`.
    public static String withEscapeStrings(String text) {
        return new Lexer(text, _ -> {}).withEscapeStrings();
    }

    /// How many tokens [#parse] will read at most. Fails if they are too many.
    public static int countTokens(String text) {
        var lexer = new Lexer(text, _ -> {});
        int count = 0;
        try {
            while (count <= MAX_TOKENS && lexer.next().kind() != Token.Kind.END) count++;
        } catch (SqlException _) {
            // Parsing stops here too, and reports the error.
        }
        if (count > MAX_TOKENS) throw Tokens.tooManyTokens();
        return count;
    }

    public static Expr parseExpression(String text) {
        return whole(text, ExpressionGrammar::expression);
    }

    public static Query parseQuery(String text) {
        return whole(text, QueryGrammar::query);
    }

    /// Parses a function's body that starts with RETURN or BEGIN ATOMIC.
    public static List<Statement> parseStandardBody(String text) {
        return whole(text, RoutineGrammar::standardBody);
    }

    public static TypeName parseTypeName(String text) {
        return whole(text, TypeGrammar::type);
    }

    /// Parses a name inside a string, as in `nextval('app."Ids"')`. No word is reserved there, and
    /// neither the result nor an error has a position.
    public static QualifiedName parseQualifiedName(String text) {
        return NameGrammar.inString(text);
    }

    private static Statement wholeStatement(Tokens in) {
        try {
            Statement statement = in.nesting().below(0, () -> StatementGrammar.statement(in));
            if (!in.atStatementEnd()) {
                throw in.syntaxError();
            }
            return TableGrammar.applyInto(in, statement);
        } catch (UnsupportedSyntaxException unsupported) {
            in.intoClauses().clear();
            while (!in.atStatementEnd()) {
                in.next();
            }
            return unsupported.toStatement();
        }
    }

    private static <T> T whole(String text, Function<Tokens, T> rule) {
        var in = new Tokens(text, _ -> {});
        try {
            T result = rule.apply(in);
            in.nextIf(in.at(Token.Kind.END));
            return result;
        } catch (UnsupportedSyntaxException unsupported) {
            throw unsupported.toError();
        }
    }
}
