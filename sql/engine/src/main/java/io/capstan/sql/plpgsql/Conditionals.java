package io.capstan.sql.plpgsql;

import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.parser.Lexeme;
import io.capstan.sql.routine.EmbeddedExpression;
import io.capstan.sql.routine.Variable;
import io.capstan.sql.routine.VariableScope;
import io.capstan.sql.type.SqlType;
import java.util.ArrayList;
import java.util.List;

/// Compiles IF and CASE.
record Conditionals(Compilation unit, Source in) {
    private record Branch(TypedExpression condition, Step body) {}

    Conditionals(Compilation unit) {
        this(unit, unit.in);
    }

    Step ifStatement() {
        List<Branch> branches = new ArrayList<>();
        while (branches.isEmpty() ? in.accept("if") : in.accept("elsif", "elseif"))
            branches.add(branch(unit.expression("then")));
        Step otherwise = in.accept("else") ? new Statements(unit).sequence() : _ -> null;
        in.expect("end", "if");
        return choice(branches, otherwise);
    }

    /// The operand is kept in a variable that takes on its type, as a record does.
    Step caseStatement() {
        in.expect("case");
        EmbeddedExpression operand = in.at("when") ? null : unit.expression("when");
        VariableScope outer = unit.scope;
        Variable held = unit.declare("__Case__Variable_" + unit.slotCount() + "__", SqlType.RECORD);
        List<Branch> branches = new ArrayList<>();
        while (in.accept("when"))
            branches.add(branch(operand == null ? unit.expression("then") : comparison(held)));
        Step otherwise =
                in.accept("else")
                        ? new Statements(unit).sequence()
                        : _ -> {
                            throw new SqlException(SqlState.CASE_NOT_FOUND, "case not found")
                                    .withHint("CASE statement is missing ELSE part.");
                        };
        in.expect("end", "case");
        unit.scope = outer;
        Step choice = choice(branches, otherwise);
        if (operand == null) return choice;
        return call -> {
            Object value = operand.evaluate(call);
            call.setRecord(held, value, operand.type());
            return choice.run(call);
        };
    }

    private EmbeddedExpression comparison(Variable operand) {
        Lexeme first = in.current();
        return unit.expressionOf(
                '"' + operand.name() + "\" IN (" + unit.expression("then").text() + ")",
                first,
                "SQL expression");
    }

    private Branch branch(EmbeddedExpression condition) {
        in.expect("then");
        return new Branch(
                new TypedExpression(condition, SqlType.BOOL), new Statements(unit).sequence());
    }

    private static Step choice(List<Branch> branches, Step otherwise) {
        Branch[] all = branches.toArray(Branch[]::new);
        return call -> {
            for (Branch branch : all)
                if (branch.condition().holds(call)) return branch.body().run(call);
            return otherwise.run(call);
        };
    }
}
