package io.capstan.sql.syntax;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// A source of rows in FROM or USING.
public sealed interface FromItem {
    @Nullable Alias alias();

    /// A table, a view or a name from WITH.
    record Table(QualifiedName name, @Nullable Alias alias, @Nullable Sample sample)
            implements FromItem {
        public Table(QualifiedName name, @Nullable Alias alias) {
            this(name, alias, null);
        }
    }

    /// `TABLESAMPLE method (arguments) [REPEATABLE (seed)]`.
    record Sample(QualifiedName method, List<Expr> arguments, @Nullable Expr seed) {}

    /// `[LATERAL] (query) alias`.
    record Subquery(Query query, boolean lateral, Alias alias) implements FromItem {}

    /// A function, which is always lateral. The call is an [Expr.FunctionCall] or looks like one,
    /// such as COALESCE. `rowsFrom` has the functions of ROWS FROM, and `call` is then the first
    /// one's.
    ///
    /// @param definitions the columns of a function that returns `record`: `AS t (a int)`
    record Function(
            Expr call,
            boolean withOrdinality,
            @Nullable Alias alias,
            List<TypeDdl.Attribute> definitions,
            List<Function> rowsFrom)
            implements FromItem {
        public Function(
                Expr call,
                boolean withOrdinality,
                @Nullable Alias alias,
                List<TypeDdl.Attribute> definitions) {
            this(call, withOrdinality, alias, definitions, List.of());
        }

        public Function(Expr call, boolean withOrdinality, @Nullable Alias alias) {
            this(call, withOrdinality, alias, List.of());
        }
    }

    /// A join with at most one of `natural`, `on` and `using`. CROSS JOIN is INNER with none.
    record Join(
            JoinKind kind,
            FromItem left,
            FromItem right,
            boolean natural,
            @Nullable Expr on,
            List<String> using,
            @Nullable String usingAlias,
            @Nullable Alias alias)
            implements FromItem {}

    /// `AS name (columns)`.
    record Alias(String name, List<String> columns) {}

    /// Which side keeps its rows without a match.
    enum JoinKind {
        INNER,
        LEFT,
        RIGHT,
        FULL
    }
}
