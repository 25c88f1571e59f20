package io.capstan.sql.parser;

import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.syntax.Command;
import io.capstan.sql.syntax.ObjectName;
import io.capstan.sql.syntax.QualifiedName;
import io.capstan.sql.syntax.Query;
import io.capstan.sql.syntax.RoutineDdl;
import io.capstan.sql.syntax.RoutineDdl.Mode;
import io.capstan.sql.syntax.RoutineDdl.Property;
import io.capstan.sql.syntax.SchemaObjectKind;
import io.capstan.sql.syntax.SourceExpr;
import io.capstan.sql.syntax.Statement;
import io.capstan.sql.syntax.TypeName;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// CREATE and ALTER of functions and procedures, DO and CALL.
final class RoutineGrammar {
    private static final List<String> TYPE_CONTINUATIONS =
            List.of(
                    "precision",
                    "varying",
                    "with",
                    "without",
                    "array",
                    "default",
                    "character",
                    "char");

    private RoutineGrammar() {}

    static Statement create(Tokens in, boolean orReplace) {
        SchemaObjectKind kind = in.expectConstant(SchemaObjectKind.class);
        QualifiedName name = name(in);
        in.expect("(");
        List<RoutineDdl.Parameter> parameters =
                new ArrayList<>(in.at(")") ? List.of() : in.list(RoutineGrammar::parameter));
        in.expect(")");
        RoutineDdl.TypeReference result = null;
        boolean returnsSet = false;
        if (kind == SchemaObjectKind.FUNCTION
                && !in.at("returns", "null")
                && in.accept("returns")) {
            boolean isTable = in.accept("table");
            returnsSet = isTable || in.accept("setof");
            if (isTable) parameters.addAll(in.parenthesizedList(RoutineGrammar::tableColumn));
            else result = type(in);
        }
        List<RoutineDdl.Clause> clauses = clauses(in, true);
        String standardBody = null;
        if (in.atAny("return", "begin")) {
            Token first = in.current();
            var _ = standardBody(in);
            standardBody = in.textSince(first);
        }
        return new RoutineDdl.Create(
                kind,
                orReplace,
                name,
                List.copyOf(parameters),
                result,
                returnsSet,
                clauses,
                standardBody);
    }

    static QualifiedName name(Tokens in) {
        int position = in.position();
        String first =
                in.nextIf(in.current().isName() || in.current().isTypeOrFunctionName()).value();
        return NameGrammar.fromParts(in.listAfter(first, ".", NameGrammar::label), position);
    }

    static RoutineDdl.Parameter parameter(Tokens in) {
        Mode mode = mode(in);
        String name = atParameterName(in) ? in.next().value() : "";
        if (mode == null) mode = mode(in);
        RoutineDdl.TypeReference type = type(in);
        SourceExpr defaultValue =
                in.acceptAny("default", "=") ? ExpressionGrammar.withText(in) : null;
        return new RoutineDdl.Parameter(name, mode == null ? Mode.IN : mode, type, defaultValue);
    }

    private static @Nullable Mode mode(Tokens in) {
        if (in.accept("in", "out")) return Mode.INOUT;
        return in.atAny("in", "out", "inout", "variadic") ? in.expectConstant(Mode.class) : null;
    }

    private static boolean atParameterName(Tokens in) {
        if (!in.current().isTypeOrFunctionName() || !in.following().isLabel()) return false;
        String next = in.following().syntax();
        return next.startsWith("char") || !TYPE_CONTINUATIONS.contains(next);
    }

    private static RoutineDdl.Parameter tableColumn(Tokens in) {
        return new RoutineDdl.Parameter(
                in.nextIf(in.current().isTypeOrFunctionName()).value(), Mode.TABLE, type(in), null);
    }

    private static RoutineDdl.TypeReference type(Tokens in) {
        TypeName type = TypeGrammar.type(in);
        QualifiedName name = type.name();
        if (name.schema() == null || !in.acceptPhrase("%", "type"))
            return new RoutineDdl.NamedType(type);
        List<String> parts = name.parts();
        return new RoutineDdl.ColumnType(
                NameGrammar.fromParts(parts.subList(0, parts.size() - 1), name.position()),
                name.name());
    }

    static Statement alter(Tokens in, ObjectName name) {
        in.refuseAny("ALTER " + name.kind().keywords(), "depends", "no");
        List<RoutineDdl.Clause> clauses = clauses(in, false);
        if (clauses.isEmpty()) throw in.syntaxError();
        in.accept("restrict");
        return new RoutineDdl.Alter(name, clauses);
    }

    private static List<RoutineDdl.Clause> clauses(Tokens in, boolean creates) {
        List<RoutineDdl.Clause> clauses = new ArrayList<>();
        while (!in.atStatementEnd() && !in.atAny("return", "begin", "restrict")) {
            if (!creates && in.atAny("as", "language")) throw in.syntaxError();
            in.add(clauses, in.atAny("set", "reset") ? setting(in) : clause(in));
        }
        return List.copyOf(clauses);
    }

    private static RoutineDdl.Clause clause(Tokens in) {
        in.refuseAny("a function with", "window", "transform", "support");
        int position = in.position();
        if (in.accept("as")) {
            String body = LiteralGrammar.string(in);
            if (in.at(",")) throw in.unsupported("a function in C");
            return new RoutineDdl.Simple(Property.BODY, body, position);
        }
        if (in.accept("language"))
            return new RoutineDdl.Simple(Property.LANGUAGE, language(in), position);
        if (in.atAny("immutable", "stable", "volatile"))
            return new RoutineDdl.Simple(Property.VOLATILITY, in.next().value(), position);
        if (in.accept("strict") || in.acceptPhrase("returns", "null", "on", "null", "input"))
            return new RoutineDdl.Simple(Property.STRICT, "true", position);
        if (in.acceptPhrase("called", "on", "null", "input"))
            return new RoutineDdl.Simple(Property.STRICT, "false", position);
        if (in.acceptPhrase("external", "security") || in.accept("security"))
            return new RoutineDdl.Simple(
                    Property.SECURITY_DEFINER,
                    Boolean.toString(in.expectAny("definer", "invoker").equals("definer")),
                    position);
        if (in.accept("leakproof"))
            return new RoutineDdl.Simple(Property.LEAKPROOF, "true", position);
        if (in.acceptPhrase("not", "leakproof"))
            return new RoutineDdl.Simple(Property.LEAKPROOF, "false", position);
        if (in.accept("parallel"))
            return new RoutineDdl.Simple(Property.PARALLEL, NameGrammar.name(in), position);
        Property estimate =
                in.expectAny("cost", "rows").equals("cost") ? Property.COST : Property.ROWS;
        return new RoutineDdl.Simple(estimate, LiteralGrammar.signedNumber(in), position);
    }

    private static String language(Tokens in) {
        return in.nextIf(in.at(Token.Kind.STRING) || in.current().isNonReserved()).value();
    }

    private static RoutineDdl.Clause setting(Tokens in) {
        if (in.at("reset"))
            return new RoutineDdl.Setting((Command) SettingGrammar.reset(in), false);
        in.expect("set");
        if (!SettingGrammar.atAssignment(in)) {
            if (SettingGrammar.specialForm(in, false) instanceof Command.Set set)
                return new RoutineDdl.Setting(set, false);
            throw in.syntaxError();
        }
        String name = SettingGrammar.name(in);
        boolean fromCurrent = in.acceptPhrase("from", "current");
        return new RoutineDdl.Setting(
                new Command.Set(name, fromCurrent ? List.of() : SettingGrammar.values(in), false),
                fromCurrent);
    }

    /// `RETURN expression` or `BEGIN ATOMIC statements END`.
    static List<Statement> standardBody(Tokens in) {
        if (in.at("return")) return List.of(bodyStatement(in));
        in.expect("begin", "atomic");
        List<Statement> statements = new ArrayList<>();
        while (!in.accept("end")) {
            if (!in.at(";")) in.add(statements, in.nesting().below(1, () -> bodyStatement(in)));
            in.expect(";");
        }
        return statements;
    }

    private static Statement bodyStatement(Tokens in) {
        if (!in.accept("return")) return StatementGrammar.statement(in);
        return Query.selecting(ExpressionGrammar.expression(in));
    }

    static Statement doBlock(Tokens in) {
        in.expect("do");
        String body = null;
        String language = null;
        do {
            if (in.at("language") ? language != null : in.at(Token.Kind.STRING) && body != null)
                throw Tokens.error("conflicting or redundant options", in.position());
            if (in.accept("language")) language = language(in);
            else body = LiteralGrammar.string(in);
        } while (!in.atStatementEnd());
        if (body == null) throw new SqlException(SqlState.SYNTAX_ERROR, "no inline code specified");
        return new Command.Do(body, language == null ? "plpgsql" : language);
    }

    static Statement call(Tokens in) {
        in.expect("call");
        return new Command.Call(CallGrammar.call(in, name(in)));
    }
}
