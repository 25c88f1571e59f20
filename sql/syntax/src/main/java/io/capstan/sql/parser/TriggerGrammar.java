package io.capstan.sql.parser;

import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.syntax.AlterAction;
import io.capstan.sql.syntax.CreateTrigger;
import io.capstan.sql.syntax.Expr;
import io.capstan.sql.syntax.QualifiedName;
import io.capstan.sql.syntax.Statement;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// CREATE TRIGGER, and the actions of ALTER TABLE that switch triggers on and off.
final class TriggerGrammar {
    private TriggerGrammar() {}

    /// After `CREATE [OR REPLACE]`.
    static Statement create(Tokens in, boolean orReplace) {
        boolean isConstraint = in.accept("constraint");
        in.expect("trigger");
        String name = NameGrammar.name(in);
        String timing =
                isConstraint ? in.expectAny("after") : in.expectAny("before", "after", "instead");
        if (timing.equals("instead")) in.expect("of");
        List<String> columns = new ArrayList<>();
        List<String> events = events(in, columns);
        in.expect("on");
        QualifiedName relation = NameGrammar.qualified(in);
        CreateTrigger.Constraint constraint = isConstraint ? constraint(in) : null;
        List<CreateTrigger.Transition> transitions =
                !isConstraint && in.accept("referencing") ? transitions(in) : List.of();
        if (isConstraint) in.expect("for", "each", "row");
        boolean forEachRow = isConstraint || forEachRow(in);
        Expr condition = in.accept("when") ? in.parenthesized(ExpressionGrammar::expression) : null;
        in.expect("execute");
        in.expectAny("function", "procedure");
        int position = in.position();
        QualifiedName function =
                NameGrammar.fromParts(
                        in.listAfter(NameGrammar.label(in), ".", NameGrammar::label), position);
        List<String> arguments =
                in.parenthesized(_ -> in.at(")") ? List.of() : in.list(TriggerGrammar::argument));
        if (isConstraint && orReplace)
            throw new SqlException(
                    SqlState.FEATURE_NOT_SUPPORTED,
                    "CREATE OR REPLACE CONSTRAINT TRIGGER is not supported");
        return new CreateTrigger(
                name,
                orReplace,
                timing,
                events,
                List.copyOf(columns),
                relation,
                constraint,
                transitions,
                forEachRow,
                condition,
                function,
                arguments);
    }

    private static List<String> events(Tokens in, List<String> columns) {
        List<String> events = new ArrayList<>();
        do {
            int position = in.position();
            String event = in.expectAny("insert", "update", "delete", "truncate");
            if (events.contains(event))
                throw Tokens.error(
                        "duplicate trigger events specified at or near \"" + event + '"', position);
            events.add(event);
            if (event.equals("update") && in.accept("of"))
                columns.addAll(in.list(NameGrammar::name));
        } while (in.accept("or"));
        return List.copyOf(events);
    }

    private static CreateTrigger.Constraint constraint(Tokens in) {
        QualifiedName referenced = in.accept("from") ? NameGrammar.qualified(in) : null;
        return ConstraintAttributes.read(in, true).ofTrigger(referenced);
    }

    private static List<CreateTrigger.Transition> transitions(Tokens in) {
        List<CreateTrigger.Transition> all = new ArrayList<>();
        do {
            boolean isNew = in.expectAny("old", "new").equals("new");
            boolean isTable = in.expectAny("table", "row").equals("table");
            in.accept("as");
            in.add(all, new CreateTrigger.Transition(isNew, isTable, NameGrammar.name(in)));
        } while (in.atAny("old", "new"));
        return List.copyOf(all);
    }

    private static boolean forEachRow(Tokens in) {
        if (!in.accept("for")) return false;
        in.accept("each");
        return in.expectAny("row", "statement").equals("row");
    }

    /// The function gets every argument as text, and an integer without its leading zeros.
    private static String argument(Tokens in) {
        if (in.current().isLabel()) return NameGrammar.label(in);
        if (in.at(Token.Kind.STRING)) return in.next().value();
        String number = in.nextIf(in.current().isNumber()).value();
        return number.matches("\\d{1,9}") ? Integer.toString(Integer.parseInt(number)) : number;
    }

    /// Null, having read nothing, at any other action of ALTER TABLE.
    static @Nullable AlterAction switchAction(Tokens in) {
        for (String role : List.of("replica", "always")) {
            if (!in.at("enable", role) || !in.isFollowingBefore("trigger")) continue;
            in.expect("enable", role, "trigger");
            return new AlterAction.SwitchTriggers(NameGrammar.name(in), false, role);
        }
        if (in.accept("enable", "trigger")) return switched(in, "origin");
        return in.accept("disable", "trigger") ? switched(in, "disabled") : null;
    }

    private static AlterAction switched(Tokens in, String firing) {
        boolean all = in.accept("all");
        return new AlterAction.SwitchTriggers(
                all || in.accept("user") ? null : NameGrammar.name(in), all, firing);
    }
}
