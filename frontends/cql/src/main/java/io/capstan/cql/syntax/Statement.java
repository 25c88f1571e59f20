package io.capstan.cql.syntax;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// A statement. Those that change the schema are [Definition]s.
public sealed interface Statement
        permits Definition,
                Statement.Select,
                Statement.Modification,
                Statement.Batch,
                Statement.Use,
                Statement.Truncate,
                Statement.Describe {
    /// No selectors stand for `*`.
    record Select(
            QualifiedName table,
            boolean json,
            boolean distinct,
            List<Selected> selectors,
            List<Relation> where,
            List<Expression> groupBy,
            List<Ordering> orderBy,
            @Nullable Expression perPartitionLimit,
            @Nullable Expression limit,
            boolean allowFiltering)
            implements Statement {}

    record Selected(Expression value, @Nullable String alias) {}

    record Ordering(String column, boolean descending) {}

    /// `INSERT`, `UPDATE` or `DELETE`.
    record Modification(
            QualifiedName table, Action action, Using using, List<Relation> where, Guard guard)
            implements Statement {}

    /// What a [Modification] does to its rows.
    sealed interface Action {}

    record Insert(List<String> columns, List<Expression> values) implements Action {}

    record InsertJson(Expression json, boolean defaultUnset) implements Action {}

    record Update(List<Assignment> assignments) implements Action {}

    /// No targets stand for the whole row.
    record Delete(List<Expression> targets) implements Action {}

    /// `c = v`, `c = c + v`, `c = c - v` and `c = v + c`.
    enum Change {
        SET,
        ADD,
        SUBTRACT,
        PREPEND
    }

    record Assignment(Expression target, Change change, Expression value) {}

    record Using(@Nullable Expression timestamp, @Nullable Expression ttl) {}

    /// The `IF` clause, which is empty without one.
    record Guard(boolean ifExists, boolean ifNotExists, List<Relation> conditions) {
        public boolean isPresent() {
            return ifExists || ifNotExists || !conditions.isEmpty();
        }
    }

    /// In the order of their numbers in the native protocol.
    enum BatchKind {
        LOGGED,
        UNLOGGED,
        COUNTER
    }

    record Batch(BatchKind kind, Using using, List<Modification> statements) implements Statement {}

    record Use(String keyspace) implements Statement {}

    record Truncate(QualifiedName table) implements Statement {}

    /// What `DESCRIBE` asks for. `ELEMENT` is a name without a kind.
    enum Subject {
        CLUSTER,
        SCHEMA,
        FULL_SCHEMA,
        KEYSPACES,
        KEYSPACE,
        ONLY_KEYSPACE,
        TABLES,
        TABLE,
        INDEX,
        TYPES,
        TYPE,
        FUNCTIONS,
        AGGREGATES,
        ELEMENT
    }

    /// The name's keyspace is the one in use unless the statement gave one.
    record Describe(Subject subject, QualifiedName name, boolean qualified, boolean internals)
            implements Statement {}
}
