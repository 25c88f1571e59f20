package io.capstan.sql.parser;

import io.capstan.sql.syntax.AlterAction;
import io.capstan.sql.syntax.QualifiedName;
import io.capstan.sql.syntax.SourceExpr;
import io.capstan.sql.syntax.TableConstraint;
import io.capstan.sql.syntax.TableConstraint.Action;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// PRIMARY KEY, UNIQUE, CHECK and FOREIGN KEY, after a column or on their own.
final class ConstraintGrammar {
    private ConstraintGrammar() {}

    static boolean atTableConstraint(Tokens in) {
        return in.atAny("constraint", "primary", "unique", "check", "foreign")
                || in.at("exclude", "(")
                || in.at("exclude", "using");
    }

    static AlterAction.AddConstraint ofTable(Tokens in) {
        int position = in.position();
        String name = in.accept("constraint") ? NameGrammar.name(in) : null;
        in.refuse("exclude", "an EXCLUDE constraint");
        TableConstraint constraint =
                in.acceptPhrase("foreign", "key")
                        ? references(in, name, NameGrammar.columns(in), position)
                        : keyOrCheck(in, name, () -> keyColumns(in), position);
        var attributes = ConstraintAttributes.read(in, true);
        return new AlterAction.AddConstraint(attributes.applyTo(constraint), attributes.notValid());
    }

    static TableConstraint ofColumn(Tokens in, @Nullable String name, String column, int position) {
        TableConstraint constraint =
                in.at("references")
                        ? references(in, name, List.of(column), position)
                        : keyOrCheck(in, name, () -> List.of(column), position);
        return ConstraintAttributes.read(in, false).applyTo(constraint);
    }

    static boolean nullsNotDistinct(Tokens in) {
        if (!in.accept("nulls")) {
            return false;
        }
        boolean not = in.accept("not");
        in.expect("distinct");
        return not;
    }

    private static TableConstraint keyOrCheck(
            Tokens in, @Nullable String name, Supplier<List<String>> columns, int position) {
        if (in.accept("check")) {
            SourceExpr condition = in.parenthesized(ExpressionGrammar::withText);
            in.refuse("no", "NO INHERIT");
            return new TableConstraint.Check(name, condition, position);
        }
        TableConstraint key;
        if (in.accept("unique")) {
            boolean nullsNotDistinct = nullsNotDistinct(in);
            key =
                    new TableConstraint.Unique(
                            name,
                            columns.get(),
                            nullsNotDistinct,
                            OptionGrammar.with(in),
                            position);
        } else {
            in.expect("primary", "key");
            key =
                    new TableConstraint.PrimaryKey(
                            name, columns.get(), OptionGrammar.with(in), position);
        }
        in.refuseAny("a key constraint followed by", "include", "using");
        return key;
    }

    private static List<String> keyColumns(Tokens in) {
        in.refuse("using", "a constraint USING INDEX");
        return NameGrammar.columns(in);
    }

    private static TableConstraint references(
            Tokens in, @Nullable String name, List<String> columns, int position) {
        in.expect("references");
        QualifiedName table = NameGrammar.qualified(in);
        List<String> referenced = NameGrammar.optionalColumns(in);
        if (in.at("match", "partial")) {
            throw in.unsupported("MATCH PARTIAL");
        }
        boolean matchFull = in.accept("match") && in.expectAny("full", "simple").equals("full");
        Map<String, Action> actions = new TreeMap<>();
        while (actions.size() < 2 && in.accept("on")) {
            Token event =
                    in.nextIf(in.atAny("update", "delete") && !actions.containsKey(in.syntax()));
            actions.put(event.value(), action(in));
        }
        return new TableConstraint.ForeignKey(
                name,
                columns,
                table,
                referenced,
                matchFull,
                actions.getOrDefault("update", Action.NO_ACTION),
                actions.getOrDefault("delete", Action.NO_ACTION),
                false,
                false,
                position);
    }

    private static Action action(Tokens in) {
        if (in.acceptPhrase("no", "action")) {
            return Action.NO_ACTION;
        }
        if (!in.accept("set")) {
            return in.expectAny("restrict", "cascade").equals("cascade")
                    ? Action.CASCADE
                    : Action.RESTRICT;
        }
        Action action =
                in.expectAny("null", "default").equals("null")
                        ? Action.SET_NULL
                        : Action.SET_DEFAULT;
        in.refuse("(", "a foreign key action with a column list");
        return action;
    }
}
