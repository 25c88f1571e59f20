package io.capstan.sql.binder;

import io.capstan.sql.error.SqlException;
import io.capstan.sql.syntax.Dml;
import io.capstan.sql.syntax.Expr;
import io.capstan.sql.syntax.Query;
import io.capstan.sql.syntax.SystemTime;
import java.util.List;

/// Binds a query of any form: WITH, and then SELECT, VALUES or a set operation.
record QueryBinder(BindingState state, Scope scope) {
    /// A SELECT needs about as much stack as this many levels of an expression.
    static final int SELECT_DEPTH = 4;

    BoundQuery bind(Query query) {
        return bind(query, false);
    }

    /// Leaves the type of literals and parameters in the select list to the caller.
    BoundQuery bindKeepingUnknowns(Query query) {
        return bind(query, true);
    }

    private BoundQuery bind(Query query, boolean keepsUnknowns) {
        BindingState.Mark start = state.mark();
        Scope names = SystemTime.of(query).map(time -> asOf(time, query)).orElse(scope);
        Scope inner = WithBinder.bind(state, names, query.with(), query);
        int levels = query.body() instanceof Query.SetOperation ? 1 : SELECT_DEPTH;
        state.descend(levels);
        var select = new SelectBinder(state, inner, query, keepsUnknowns);
        BoundQuery bound =
                switch (query.body()) {
                    case Query.Select _ -> select.bindSelect();
                    case Query.Values values ->
                            select.bindOver(new ValuesBinder(state, inner).bind(values));
                    case Query.SetOperation operation ->
                            select.bindOver(new SetOperationBinder(state, operation).bind(inner));
                };
        state.ascend(levels);
        if (state.isVolatileSince(start)) state.noteCalls(CalledFunctions.VOLATILE_QUERY);
        state.viewText(scope)
                .ifPresent(text -> text.meaning.outputs.put(query.body(), bound.columns()));
        return bound;
    }

    private Scope asOf(Expr time, Query query) {
        if (!query.locking().isEmpty())
            throw SqlException.unsupported("locking rows AS OF SYSTEM TIME").at(time.position());
        if (query.with() != null
                && query.with().tables().stream()
                        .anyMatch(table -> table.statement() instanceof Dml))
            throw SqlException.unsupported("changing rows AS OF SYSTEM TIME").at(time.position());
        state.planner.estimates().expire();
        return new Scope(
                scope, scope.namespace().asOf(time), VisibleNames.NONE, List.of(), List.of());
    }
}
