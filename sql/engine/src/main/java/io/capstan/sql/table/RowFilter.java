package io.capstan.sql.table;

import io.capstan.kernel.memory.NodeMemory;
import io.capstan.sql.binder.BoundStatement;
import io.capstan.sql.binder.Clause;
import io.capstan.sql.binder.RowExpression;
import io.capstan.sql.binder.RowScope;
import io.capstan.sql.binder.StatementBinder;
import io.capstan.sql.builtin.BuiltIns;
import io.capstan.sql.expression.Execution;
import io.capstan.sql.function.FunctionCatalog;
import io.capstan.sql.function.FunctionContext;
import io.capstan.sql.memory.SessionMemory;
import io.capstan.sql.memory.SqlMemory;
import io.capstan.sql.memory.StatementMemory;
import io.capstan.sql.relation.Column;
import io.capstan.sql.relation.Namespace;
import io.capstan.sql.relation.Need;
import io.capstan.sql.relation.Relation;
import io.capstan.sql.relation.StatementContext;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.schema.StoredExpression;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.schema.compat.EarlierRules;
import io.capstan.sql.type.TypeContext;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Evaluates the row filters of publications. These use only built-in types and immutable built-in
/// functions, so they need no session, statement or transaction.
public final class RowFilter {
    /// A filter that computes larger values fails with 53200.
    private static final long MAX_BYTES = 4L << 30;

    private RowFilter() {}

    /// The test takes the values of all columns of `shown`, by position. A row passes if any of the
    /// expressions is true, or if there is none. One thread at a time may use it.
    public static Predicate<@Nullable Object[]> bind(
            SqlCatalog catalog,
            TableDefinition shown,
            List<StoredExpression> anyOf,
            FunctionContext context) {
        if (anyOf.isEmpty()) return _ -> true;
        FunctionCatalog functions =
                BuiltIns.CATALOG.forDatabase(
                        catalog.types().defaultCollation(),
                        !EarlierRules.areOnOnceCommitted(catalog));
        StatementBinder binder = StatementBinder.forDefinitions(new Names(functions, context));
        RowScope scope =
                binder.scope(
                        shown.name(),
                        shown.columns().stream()
                                .map(each -> new Column(each.name(), each.type(), each.number()))
                                .toList());
        List<RowExpression> conditions =
                anyOf.stream().map(each -> scope.condition(each, Clause.ROW_FILTER)).toList();
        BoundStatement bound = binder.finish();
        var evaluation = new Evaluation(context);
        return row -> {
            Execution execution = bound.start(evaluation, new Object[0]);
            for (RowExpression condition : conditions)
                if (Boolean.TRUE.equals(condition.evaluate(execution, row))) return true;
            return false;
        };
    }

    private record Names(FunctionCatalog functions, TypeContext typeContext) implements Namespace {
        @Override
        public Optional<Relation> relation(@Nullable String schema, String name) {
            return Optional.empty();
        }

        @Override
        public boolean isForStoredText() {
            return true;
        }
    }

    /// A filter holds no rows, and reads nothing that needs a right.
    private static final class Evaluation implements StatementContext {
        private final FunctionContext functions;
        private final StatementMemory memory;
        private long usedBytes;

        Evaluation(FunctionContext functions) {
            this.functions = functions;
            var own = new NodeMemory(MAX_BYTES, bytes -> usedBytes += bytes);
            memory = new SessionMemory(new SqlMemory(own), () -> 0).statement();
        }

        @Override
        public FunctionContext functions() {
            return functions;
        }

        @Override
        public StatementMemory memory() {
            return memory;
        }

        @Override
        public long memoryLimitBytes() {
            return MAX_BYTES;
        }

        @Override
        public void require(Need need) {}
    }
}
