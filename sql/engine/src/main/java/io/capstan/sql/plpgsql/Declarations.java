package io.capstan.sql.plpgsql;

import io.capstan.sql.binder.TypeResolver;
import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.parser.Lexeme;
import io.capstan.sql.parser.Parser;
import io.capstan.sql.routine.EmbeddedExpression;
import io.capstan.sql.routine.Variable;
import io.capstan.sql.routine.VariableScope;
import io.capstan.sql.type.SqlType;
import io.capstan.sql.type.TypeKind;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Compiles the DECLARE section of a block, to the steps that give its variables their first
/// values.
record Declarations(Compilation unit, Source in) {
    Declarations(Compilation unit) {
        this(unit, unit.in);
    }

    Step section() {
        List<Sequence.Located> steps = new ArrayList<>();
        if (!in.at("declare")) return _ -> null;
        while (!in.at("begin")) {
            if (in.accept("declare")) continue;
            if (in.at("<<"))
                throw Source.error(
                        "block label must be placed before DECLARE, not after", in.current());
            String place =
                    "line " + in.line() + " during statement block local variable initialization";
            steps.add(new Sequence.Located(place, unit.nested(this::declaration)));
            in.expect(";");
        }
        return new Sequence(steps);
    }

    private String newName() {
        if (in.atName() && unit.scope.isDeclaredInBlock(in.current().value()))
            throw in.errorHere("duplicate declaration");
        return in.name();
    }

    private Step declaration() {
        String name = newName();
        if (in.at("alias") && in.peek(1).syntax().equals("for")) return alias(name);
        if (in.at("cursor", "scroll", "no")) return cursor(name);
        boolean constant = in.accept("constant");
        SqlType type = type(name, ";", "collate", "not", ":=", "=", "default");
        if (in.accept("collate")) {
            if (!(type.isArray() ? type.element() : type).isText())
                throw SqlErrors.of(
                        SqlState.DATATYPE_MISMATCH,
                        "collations are not supported by type %s",
                        type.displayName());
            var _ = in.dottedName();
        }
        Lexeme not = in.current();
        boolean notNull = in.accept("not");
        if (notNull) in.expect("null");
        EmbeddedExpression value = in.accept(":=", "=", "default") ? unit.expression(";") : null;
        if (notNull && value == null)
            throw SqlErrors.of(
                            SqlState.NULL_VALUE_NOT_ALLOWED,
                            "variable \"%s\" must have a default value, since it's declared NOT NULL",
                            name)
                    .at(not.position());
        Target target = Target.of(unit.declare(name, type, constant, notNull));
        if (value == null) return Step.of(call -> target.assign(call, null, SqlType.UNKNOWN));
        return Step.of(call -> {
            Object initial = value.evaluate(call);
            target.assign(call, initial, value.type());
        });
    }

    private Step alias(String name) {
        in.expect("alias", "for");
        Lexeme first = in.current();
        List<String> parts = in.dottedName();
        VariableScope.Reference found = unit.scope.find(parts);
        if (found == null)
            throw SqlErrors.of(
                            SqlState.UNDEFINED_OBJECT,
                            "variable \"%s\" does not exist",
                            String.join(".", parts))
                    .at(first.position());
        unit.scope = unit.scope.with(name, found.variable());
        return _ -> null;
    }

    /// The variable starts with its own name as that of the cursor.
    private Step cursor(String name) {
        String scroll = new CursorStatements(unit).scroll();
        in.expect("cursor");
        VariableScope outer = unit.scope;
        unit.scope = outer.block(name);
        List<Variable> arguments = new ArrayList<>();
        if (in.accept("(")) {
            do {
                String argument = newName();
                arguments.add(unit.declare(argument, type(argument, ")", ",")));
            } while (in.accept(","));
            in.expect(")");
        }
        if (!in.accept("for", "is")) throw in.syntaxError();
        var bound =
                new Compilation.BoundCursor(
                        scroll, unit.statement(";").text(), arguments, unit.scope);
        unit.scope = outer;
        Variable variable = unit.declare(name, SqlType.of(TypeKind.REFCURSOR));
        unit.cursors.put(variable, bound);
        return Step.of(call -> call.set(variable, name));
    }

    private SqlType type(String variable, String... terminators) {
        Lexeme first = in.current();
        SqlType copied = copiedType();
        if (copied != null) return copied;
        String text = in.until(";", terminators);
        if (text.isEmpty()) throw in.errorHere("missing data type declaration");
        try {
            SqlType type = TypeResolver.resolve(Parser.parseTypeName(text), unit.names);
            if (!type.isStorable() && !type.is(SqlType.RECORD))
                throw SqlErrors.of(
                        SqlState.FEATURE_NOT_SUPPORTED,
                        "variable \"%s\" has pseudo-type %s",
                        variable,
                        type.displayName());
            return type;
        } catch (SqlException error) {
            throw error.withoutPosition().at(first.position());
        }
    }

    /// `name%TYPE` or `table%ROWTYPE`; null if something else comes.
    private @Nullable SqlType copiedType() {
        if (!in.atName()) return null;
        int mark = in.mark();
        List<String> parts = in.dottedName();
        if (in.accept("%")) {
            if (in.accept("rowtype")) return rowType(parts);
            if (in.accept("type")) return typeOf(parts);
        }
        in.rewind(mark);
        return null;
    }

    private SqlType rowType(List<String> parts) {
        String schema = parts.size() > 1 ? parts.get(parts.size() - 2) : null;
        return unit.names
                .type(schema, parts.getLast())
                .filter(type -> type.is(SqlType.RECORD))
                .orElseThrow(() ->
                        SqlErrors.of(
                                SqlState.UNDEFINED_TABLE,
                                "relation \"%s\" does not exist",
                                String.join(".", parts)));
    }

    private SqlType typeOf(List<String> parts) {
        VariableScope.Reference found = unit.scope.find(parts);
        if (found != null && found.fields().isEmpty()) return found.variable().type();
        if (parts.size() == 1) throw in.errorHere("syntax error");
        SqlType row =
                found != null
                        ? found.variable().type()
                        : rowType(parts.subList(0, parts.size() - 1));
        return row.fields().stream()
                .filter(field -> field.name().equals(parts.getLast()))
                .findFirst()
                .orElseThrow(() -> in.errorHere("syntax error"))
                .type();
    }
}
