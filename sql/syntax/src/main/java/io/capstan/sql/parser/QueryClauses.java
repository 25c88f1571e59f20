package io.capstan.sql.parser;

import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.syntax.Expr;
import io.capstan.sql.syntax.Exprs;
import io.capstan.sql.syntax.QualifiedName;
import io.capstan.sql.syntax.Query;
import io.capstan.sql.syntax.Query.LockStrength;
import io.capstan.sql.syntax.Query.WaitPolicy;
import io.capstan.sql.syntax.SortKey;
import io.capstan.sql.syntax.With;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The clauses at the end of a query: ORDER BY, LIMIT, OFFSET, FETCH and FOR UPDATE.
///
/// Parentheses do not start a new query: `(SELECT ... LIMIT 1) ORDER BY a` is one query with both
/// clauses, and a clause that stands both inside and outside is an error.
final class QueryClauses {
    private final List<SortKey> orderBy;
    private final List<Query.Locking> locking = new ArrayList<>();
    private @Nullable Expr limit;
    private @Nullable Expr offset;
    private boolean withTies;

    private QueryClauses(List<SortKey> orderBy) {
        this.orderBy = orderBy;
    }

    static QueryClauses read(Tokens in) {
        var clauses = new QueryClauses(SortGrammar.orderBy(in));
        if (in.at("for")) {
            clauses.readLocking(in);
            clauses.readLimitAndOffset(in);
        } else {
            clauses.readLimitAndOffset(in);
            clauses.readLocking(in);
        }
        return clauses;
    }

    Query applyTo(Query inner, @Nullable With with) {
        refuseRepeatedClauses(inner, with);
        locking.addAll(0, inner.locking());
        var query =
                new Query(
                        with != null ? with : inner.with(),
                        inner.body(),
                        orderBy.isEmpty() ? inner.orderBy() : orderBy,
                        limit != null ? limit : inner.limit(),
                        offset != null ? offset : inner.offset(),
                        withTies || inner.withTies(),
                        List.copyOf(locking));
        if (withTies && query.orderBy().isEmpty()) {
            throw new SqlException(
                    SqlState.SYNTAX_ERROR, "WITH TIES cannot be specified without ORDER BY clause");
        }
        if (withTies
                && locking.stream().anyMatch(lock -> lock.waitPolicy() == WaitPolicy.SKIP_LOCKED)) {
            throw new SqlException(
                    SqlState.SYNTAX_ERROR,
                    "SKIP LOCKED and WITH TIES options cannot be used together");
        }
        return query;
    }

    private void refuseRepeatedClauses(Query inner, @Nullable With with) {
        if (!orderBy.isEmpty() && !inner.orderBy().isEmpty()) {
            throw repeated("ORDER BY", Exprs.start(orderBy.getFirst().expr()));
        }
        if (offset != null && inner.offset() != null) {
            throw repeated("OFFSET", Exprs.start(offset));
        }
        if (limit != null && inner.limit() != null) {
            throw repeated("LIMIT", Exprs.start(limit));
        }
        if (with != null && inner.with() != null) {
            throw repeated("WITH", with.position());
        }
    }

    private void readLimitAndOffset(Tokens in) {
        readLimit(in);
        if (in.accept("offset")) {
            offset = ExpressionGrammar.expression(in);
            in.acceptAny("row", "rows");
            if (limit == null) {
                readLimit(in);
            }
        }
    }

    private void readLimit(Tokens in) {
        int position = in.position();
        if (in.accept("fetch")) {
            readFetch(in);
        } else if (in.accept("limit")) {
            limit =
                    in.at("all")
                            ? new Expr.NullLiteral(in.next().position())
                            : ExpressionGrammar.expression(in);
            if (ExpressionGrammar.after(in, ",") != null) {
                throw Tokens.error("LIMIT #,# syntax is not supported", position)
                        .withHint("Use separate LIMIT and OFFSET clauses.");
            }
        }
    }

    private void readFetch(Tokens in) {
        in.expectAny("first", "next");
        int position = in.position();
        if (in.atAny("row", "rows")) {
            limit = new Expr.IntegerLiteral(1, position);
        } else if (in.accept("-")) {
            limit = LiteralGrammar.negate(LiteralGrammar.numberLiteral(in), position);
        } else if (in.accept("+")) {
            limit = new Expr.Unary("+", LiteralGrammar.numberLiteral(in), position);
        } else {
            limit = OperandGrammar.operand(in);
        }
        in.expectAny("row", "rows");
        withTies = in.acceptPhrase("with", "ties");
        if (!withTies) {
            in.expect("only");
        }
    }

    private void readLocking(Tokens in) {
        if (in.accept("for", "read")) {
            in.expect("only");
            return;
        }
        while (in.accept("for")) {
            LockStrength strength = strength(in);
            List<QualifiedName> tables =
                    in.accept("of") ? in.list(NameGrammar::qualified) : List.of();
            in.add(locking, new Query.Locking(strength, tables, waitPolicy(in)));
        }
    }

    private static LockStrength strength(Tokens in) {
        if (in.acceptPhrase("no", "key", "update")) {
            return LockStrength.NO_KEY_UPDATE;
        }
        if (in.acceptPhrase("key", "share")) {
            return LockStrength.KEY_SHARE;
        }
        return in.expectAny("update", "share").equals("update")
                ? LockStrength.UPDATE
                : LockStrength.SHARE;
    }

    private static WaitPolicy waitPolicy(Tokens in) {
        if (in.accept("nowait")) {
            return WaitPolicy.NOWAIT;
        }
        return in.acceptPhrase("skip", "locked") ? WaitPolicy.SKIP_LOCKED : WaitPolicy.WAIT;
    }

    private static SqlException repeated(String clause, int position) {
        return Tokens.error("multiple " + clause + " clauses not allowed", position);
    }
}
