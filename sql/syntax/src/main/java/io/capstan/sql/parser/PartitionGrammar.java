package io.capstan.sql.parser;

import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.syntax.AlterAction;
import io.capstan.sql.syntax.Expr;
import io.capstan.sql.syntax.QualifiedName;
import io.capstan.sql.syntax.TableClauses;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// PARTITION BY, the bounds of partitions, and the actions of ALTER TABLE that give a table a
/// parent or take it away.
final class PartitionGrammar {
    private PartitionGrammar() {}

    static TableClauses.@Nullable PartitionBy partitionBy(Tokens in) {
        if (!in.acceptPhrase("partition", "by")) return null;
        return new TableClauses.PartitionBy(
                NameGrammar.name(in), in.parenthesizedList(SortGrammar::indexElement));
    }

    static TableClauses.Bound bound(Tokens in) {
        if (in.at("default")) return new TableClauses.Bound.Default(in.next().position());
        in.expect("for", "values");
        int position = in.position();
        return switch (in.expectAny("in", "from", "with")) {
            case "in" -> new TableClauses.Bound.In(values(in), position);
            case "from" -> {
                List<Expr> from = values(in);
                in.expect("to");
                yield new TableClauses.Bound.Range(from, values(in), position);
            }
            default -> hash(in, position);
        };
    }

    private static List<Expr> values(Tokens in) {
        return in.parenthesized(ExpressionGrammar::expressions);
    }

    private static TableClauses.Bound hash(Tokens in, int position) {
        Map<String, Integer> given = new TreeMap<>();
        in.expect("(");
        do {
            Token word = in.nextIf(in.current().isNonReserved());
            String name = word.value();
            if (!name.equals("modulus") && !name.equals("remainder"))
                throw Tokens.error(
                        "unrecognized hash partition bound specification \"" + name + '"',
                        word.position());
            if (given.put(name, LiteralGrammar.unsignedInt(in)) != null)
                throw new SqlException(
                                SqlState.DUPLICATE_OBJECT,
                                name + " for hash partition provided more than once")
                        .at(word.position());
        } while (in.accept(","));
        in.expect(")");
        return new TableClauses.Bound.Hash(
                required(given, "modulus"), required(given, "remainder"), position);
    }

    private static int required(Map<String, Integer> given, String name) {
        Integer value = given.get(name);
        if (value != null) return value;
        throw Tokens.error(
                name + " for hash partition must be specified", SqlException.NO_POSITION);
    }

    /// Returns null, and reads nothing, at any other action.
    static @Nullable AlterAction action(Tokens in) {
        if (in.acceptPhrase("attach", "partition"))
            return new AlterAction.Attach(NameGrammar.qualified(in), bound(in));
        if (in.acceptPhrase("detach", "partition")) {
            QualifiedName partition = NameGrammar.qualified(in);
            in.refuse("finalize", "DETACH PARTITION ... FINALIZE");
            return new AlterAction.Detach(partition, in.accept("concurrently"));
        }
        if (in.accept("no", "inherit"))
            return new AlterAction.Inherit(NameGrammar.qualified(in), false);
        return in.accept("inherit")
                ? new AlterAction.Inherit(NameGrammar.qualified(in), true)
                : null;
    }
}
