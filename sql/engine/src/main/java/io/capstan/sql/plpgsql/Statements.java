package io.capstan.sql.plpgsql;

import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.parser.Lexeme;
import io.capstan.sql.routine.Converter;
import io.capstan.sql.routine.EmbeddedExpression;
import io.capstan.sql.type.SqlType;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Chooses the compiler of a statement by its first word, and compiles the simplest ones.
record Statements(Compilation unit, Source in) {
    /// A statement, and what CONTEXT calls its kind.
    ///
    /// @param isReplayable whether a trigger may run it on the event loop, in each pass of its
    ///   statement. The statements, plans and functions inside it answer for themselves.
    record Compiled(String kind, Step step, boolean isReplayable) {
        Compiled(String kind, Step step) {
            this(kind, step, false);
        }

        Compiled replayable() {
            return new Compiled(kind, step, true);
        }
    }

    Statements(Compilation unit) {
        this(unit, unit.in);
    }

    /// The statements up to the word that continues the enclosing one.
    Step sequence() {
        List<Sequence.Located> statements = new ArrayList<>();
        while (!in.at("end", "else", "elsif", "elseif", "when", "exception") || isAssignment()) {
            String label = label();
            int line = in.line();
            Compiled compiled = unit.nested(() -> statement(label));
            statements.add(
                    new Sequence.Located(
                            "line " + line + " at " + compiled.kind(),
                            compiled.isReplayable()
                                    ? compiled.step()
                                    : compiled.step().onThread()));
        }
        return new Sequence(statements);
    }

    @Nullable String label() {
        if (!in.accept("<<")) return null;
        String label = in.name();
        in.expect(">>");
        return label;
    }

    /// The optional label after END, which must repeat the one at the beginning.
    void endLabel(@Nullable String label) {
        if (!in.atName()) return;
        Lexeme token = in.next();
        if (label == null)
            throw Source.error(
                    "end label \"" + token.value() + "\" specified for unlabeled block", token);
        if (!label.equals(token.value()))
            throw Source.error(
                    "end label \""
                            + token.value()
                            + "\" differs from block's label \""
                            + label
                            + '"',
                    token);
    }

    private Compiled statement(@Nullable String label) {
        Compiled compiled =
                switch (in.syntax()) {
                    case "declare", "begin" ->
                            new Compiled("statement block", new Blocks(unit).block(label))
                                    .replayable();
                    case "loop", "while", "for", "foreach" -> new Loops(unit, label).loop();
                    default -> {
                        if (label != null || in.atEnd()) throw in.syntaxError();
                        yield isAssignment()
                                ? new Compiled("assignment", assignment()).replayable()
                                : unlabeled();
                    }
                };
        in.expect(";");
        return compiled;
    }

    private Compiled unlabeled() {
        var sql = new SqlStatements(unit);
        var cursors = new CursorStatements(unit);
        String word = in.syntax().toUpperCase(Locale.ROOT);
        return switch (in.syntax()) {
            case "if" -> new Compiled(word, new Conditionals(unit).ifStatement()).replayable();
            case "case" -> new Compiled(word, new Conditionals(unit).caseStatement()).replayable();
            case "exit", "continue" -> new Compiled(word, exit()).replayable();
            case "return" -> new Returns(unit).statement().replayable();
            case "raise" -> new Compiled(word, Raise.compile(unit));
            case "assert" -> new Compiled(word, assertion()).replayable();
            case "get" -> Diagnostics.compile(unit).replayable();
            case "perform" -> new Compiled(word, sql.perform());
            case "execute" -> new Compiled(word, sql.execute());
            case "call", "do" -> new Compiled(word, sql.call());
            case "commit", "rollback" -> new Compiled(word, endTransaction());
            case "open" -> new Compiled(word, cursors.open());
            case "fetch", "move" -> new Compiled(word, cursors.fetch());
            case "close" -> new Compiled(word, cursors.close());
            case "null" -> {
                in.next();
                yield new Compiled(word, _ -> null).replayable();
            }
            default -> new Compiled("SQL statement", sql.plain()).replayable();
        };
    }

    private boolean isAssignment() {
        if (!in.atName()) return false;
        int mark = in.mark();
        var _ = in.dottedName();
        boolean assigns = in.at(":=", "=", "[");
        in.rewind(mark);
        return assigns;
    }

    private Step assignment() {
        Target target = parts(unit.target());
        if (!in.accept(":=", "=")) throw in.syntaxError();
        EmbeddedExpression value = unit.expression(";");
        return call -> {
            Object result = value.evaluate(call);
            target.assign(call, result, value.type());
            return null;
        };
    }

    private Target parts(Target whole) {
        if (in.accept("."))
            return parts(new Target.Field(whole, in.next().value(), new Converter()));
        List<TypedExpression> subscripts = new ArrayList<>();
        while (in.accept("[")) {
            TypedExpression lower = in.at(":") ? null : unit.typed(SqlType.INT4, "]", ":");
            if (in.accept(":")) {
                TypedExpression upper = in.at("]") ? null : unit.typed(SqlType.INT4, "]");
                in.expect("]");
                if (!subscripts.isEmpty() || in.at("["))
                    throw SqlException.unsupported("assignment to a slice of several dimensions");
                return new Target.Slice(whole, lower, upper, new Converter());
            }
            in.expect("]");
            subscripts.add(Objects.requireNonNull(lower));
        }
        return subscripts.isEmpty()
                ? whole
                : parts(new Target.Element(whole, subscripts, new Converter()));
    }

    private Step exit() {
        Lexeme keyword = in.next();
        boolean exits = keyword.value().equals("exit");
        Jump.Label label =
                in.atName()
                        ? named(in.next(), exits)
                        : unit.labels.stream()
                                .filter(Jump.Label::isLoop)
                                .findFirst()
                                .orElseThrow(() ->
                                        Source.error(
                                                exits
                                                        ? "EXIT cannot be used outside a loop, unless it has a label"
                                                        : "CONTINUE cannot be used outside a loop",
                                                keyword));
        Jump jump = exits ? label.exit() : label.next();
        if (!in.accept("when")) return _ -> jump;
        TypedExpression condition = unit.typed(SqlType.BOOL, ";");
        return call -> condition.holds(call) ? jump : null;
    }

    private Jump.Label named(Lexeme name, boolean exits) {
        Jump.Label label =
                unit.labels.stream()
                        .filter(open -> name.value().equals(open.name()))
                        .findFirst()
                        .orElseThrow(() ->
                                Source.error(
                                        "there is no label \""
                                                + name.value()
                                                + "\" attached to any block or loop enclosing this statement",
                                        name));
        if (!exits && !label.isLoop())
            throw Source.error(
                    "block label \"" + name.value() + "\" cannot be used in CONTINUE", name);
        return label;
    }

    private Step assertion() {
        in.next();
        TypedExpression condition = unit.typed(SqlType.BOOL, ";", ",");
        EmbeddedExpression message = in.accept(",") ? unit.expression(";") : null;
        return Step.of(call -> {
            if (!call.isOn("plpgsql.check_asserts", true) || condition.holds(call)) return;
            String text = message == null ? null : TypedExpression.printed(message, call);
            throw new SqlException(
                    SqlState.ASSERT_FAILURE, text == null ? "assertion failed" : text);
        });
    }

    private Step endTransaction() {
        boolean commit = in.next().value().equals("commit");
        boolean hasClause = in.accept("and");
        boolean chain = hasClause && !in.accept("no");
        if (hasClause) in.expect("chain");
        return Step.of(call -> call.session().endTransaction(commit, chain));
    }
}
