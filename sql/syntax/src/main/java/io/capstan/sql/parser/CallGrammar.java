package io.capstan.sql.parser;

import io.capstan.sql.syntax.Expr;
import io.capstan.sql.syntax.QualifiedName;
import io.capstan.sql.syntax.SortKey;
import io.capstan.sql.syntax.Window;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Calls of functions by name.
final class CallGrammar {
    private CallGrammar() {}

    /// The parentheses after a function's name.
    static Expr.FunctionCall call(Tokens in, QualifiedName name) {
        in.expect("(");
        boolean star = in.acceptPhrase("*", ")");
        if (star || in.accept(")")) {
            return new Expr.FunctionCall(name, List.of(), star, false, List.of(), null, null);
        }
        boolean distinct = in.at("distinct");
        in.acceptAny("distinct", "all");
        List<Expr> arguments = in.list(CallGrammar::argument);
        List<SortKey> orderBy = SortGrammar.orderBy(in);
        in.expect(")");
        return new Expr.FunctionCall(name, arguments, false, distinct, orderBy, null, null);
    }

    static Expr withFilterAndWindow(Tokens in, Expr.FunctionCall call) {
        List<SortKey> within = in.at("within") ? withinGroup(in, call) : List.of();
        Expr filter = null;
        if (in.acceptPhrase("filter", "(", "where")) {
            filter = ExpressionGrammar.expression(in);
            in.expect(")");
        }
        Window over = in.accept("over") ? WindowGrammar.window(in) : null;
        return new Expr.FunctionCall(
                call.name(),
                call.arguments(),
                call.star(),
                call.distinct(),
                within.isEmpty() ? call.orderBy() : within,
                filter,
                over,
                !within.isEmpty());
    }

    private static List<SortKey> withinGroup(Tokens in, Expr.FunctionCall call) {
        int position = in.position();
        in.expect("within", "group", "(");
        if (!in.at("order")) throw in.syntaxError();
        List<SortKey> keys = SortGrammar.orderBy(in);
        in.expect(")");
        if (!call.orderBy().isEmpty())
            throw Tokens.error("cannot use multiple ORDER BY clauses with WITHIN GROUP", position);
        if (call.distinct()) throw Tokens.error("cannot use DISTINCT with WITHIN GROUP", position);
        return keys;
    }

    /// A call whose name has no schema, or null if something else comes next.
    static @Nullable Expr optionalUnqualifiedCall(Tokens in) {
        Expr keywordCall = KeywordCallGrammar.optionalCall(in);
        if (keywordCall != null) {
            return keywordCall;
        }
        Token name = in.current();
        if (!name.isTypeOrFunctionName()
                || (name.isName() && !in.following().syntax().equals("("))) {
            return null;
        }
        in.next();
        return call(in, QualifiedName.of(name.value(), name.position()));
    }

    static Expr builtIn(String name, int position, Expr... arguments) {
        return builtIn(name, position, List.of(arguments));
    }

    static Expr builtIn(String name, int position, List<Expr> arguments) {
        return Expr.FunctionCall.of(QualifiedName.builtIn(name, position), List.copyOf(arguments));
    }

    private static Expr argument(Tokens in) {
        if (!in.at("variadic")) return plainArgument(in);
        int position = in.next().position();
        Expr array = plainArgument(in);
        if (in.at(",")) throw in.syntaxError();
        return new Expr.NamedArgument("", array, position);
    }

    private static Expr plainArgument(Tokens in) {
        if (!in.current().isTypeOrFunctionName()
                || !List.of("=>", ":=").contains(in.following().syntax())) {
            return ExpressionGrammar.expression(in);
        }
        Token name = in.next();
        in.next();
        return new Expr.NamedArgument(
                name.value(), ExpressionGrammar.expression(in), name.position());
    }
}
