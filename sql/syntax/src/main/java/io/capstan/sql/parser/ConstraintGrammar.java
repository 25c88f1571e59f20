package io.capstan.sql.parser;

import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.syntax.AlterAction;
import io.capstan.sql.syntax.IndexElement;
import io.capstan.sql.syntax.KeyClauses;
import io.capstan.sql.syntax.Option;
import io.capstan.sql.syntax.QualifiedName;
import io.capstan.sql.syntax.SourceExpr;
import io.capstan.sql.syntax.TableConstraint;
import io.capstan.sql.syntax.TableConstraint.Action;
import java.util.ArrayList;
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
        TableConstraint constraint =
                in.accept("exclude")
                        ? exclusion(in, name, position)
                        : in.acceptPhrase("foreign", "key")
                                ? references(in, name, NameGrammar.columns(in), position)
                                : keyOrCheck(
                                        in,
                                        name,
                                        () -> in.at("using") ? List.of() : NameGrammar.columns(in),
                                        position);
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
            return new TableConstraint.Check(name, condition, in.accept("no", "inherit"), position);
        }
        boolean unique = in.accept("unique");
        if (!unique) in.expect("primary", "key");
        boolean nullsNotDistinct = unique && nullsNotDistinct(in);
        List<String> names = columns.get();
        String index =
                names.isEmpty() && in.acceptPhrase("using", "index") ? NameGrammar.name(in) : null;
        var clauses = new KeyClauses(include(in), index, false, false);
        return unique
                ? new TableConstraint.Unique(
                        name, names, nullsNotDistinct, indexOptions(in), clauses, position)
                : new TableConstraint.PrimaryKey(name, names, indexOptions(in), clauses, position);
    }

    private static TableConstraint exclusion(Tokens in, @Nullable String name, int position) {
        String method = in.accept("using") ? NameGrammar.name(in) : "btree";
        List<String> operators = new ArrayList<>();
        List<IndexElement> elements =
                in.parenthesizedList(_ -> {
                    IndexElement element = SortGrammar.indexElement(in);
                    in.expect("with");
                    operators.add(
                            in.nextIf(
                                            in.at(Token.Kind.OPERATOR)
                                                    || in.atAny("=", "<>", "<", ">", "<=", ">="))
                                    .value());
                    return element;
                });
        var clauses = new KeyClauses(include(in), null, false, false);
        List<Option> options = indexOptions(in);
        SourceExpr where =
                in.accept("where") ? in.parenthesized(ExpressionGrammar::withText) : null;
        return new TableConstraint.Exclude(
                name, method, elements, List.copyOf(operators), options, where, clauses, position);
    }

    private static List<String> include(Tokens in) {
        return in.accept("include") ? NameGrammar.columns(in) : List.of();
    }

    private static List<Option> indexOptions(Tokens in) {
        List<Option> options = OptionGrammar.with(in);
        if (in.acceptPhrase("using", "index", "tablespace")) TableGrammar.defaultTablespace(in);
        return options;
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
        List<String> setOnDelete = List.of();
        while (actions.size() < 2 && in.accept("on")) {
            Token event =
                    in.nextIf(in.atAny("update", "delete") && !actions.containsKey(in.syntax()));
            Action action = action(in);
            actions.put(event.value(), action);
            if (!in.at("(") || (action != Action.SET_NULL && action != Action.SET_DEFAULT))
                continue;
            if (event.value().equals("update"))
                throw new SqlException(
                        SqlState.FEATURE_NOT_SUPPORTED,
                        "a column list with "
                                + action.name().replace('_', ' ')
                                + " is only supported for ON DELETE actions");
            setOnDelete = NameGrammar.columns(in);
        }
        return new TableConstraint.ForeignKey(
                name,
                columns,
                table,
                referenced,
                matchFull,
                actions.getOrDefault("update", Action.NO_ACTION),
                actions.getOrDefault("delete", Action.NO_ACTION),
                setOnDelete,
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
        return in.expectAny("null", "default").equals("null")
                ? Action.SET_NULL
                : Action.SET_DEFAULT;
    }
}
