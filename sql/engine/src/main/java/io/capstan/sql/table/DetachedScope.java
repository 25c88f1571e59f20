package io.capstan.sql.table;

import io.capstan.kernel.memory.NodeMemory;
import io.capstan.sql.binder.BoundStatement;
import io.capstan.sql.binder.RowScope;
import io.capstan.sql.binder.StatementBinder;
import io.capstan.sql.builtin.BuiltIns;
import io.capstan.sql.builtin.ExtensionMembers;
import io.capstan.sql.expression.Execution;
import io.capstan.sql.function.FunctionCatalog;
import io.capstan.sql.function.FunctionContext;
import io.capstan.sql.memory.SessionMemory;
import io.capstan.sql.memory.SqlMemory;
import io.capstan.sql.memory.StatementMemory;
import io.capstan.sql.relation.Bindings;
import io.capstan.sql.relation.Column;
import io.capstan.sql.relation.Namespace;
import io.capstan.sql.relation.Need;
import io.capstan.sql.relation.Relation;
import io.capstan.sql.relation.StatementContext;
import io.capstan.sql.schema.SchemaDefinition;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.schema.compat.EarlierRules;
import io.capstan.sql.type.SqlType;
import io.capstan.sql.type.TextStyle;
import io.capstan.sql.type.TypeContext;
import io.capstan.sql.type.TypeKind;
import java.time.ZoneId;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Binds stored expressions over the columns of a table, by the catalog of any time. It knows no
/// routines of users, so the expressions need no session, statement or transaction.
public final class DetachedScope {
    /// An expression that computes larger values fails with 53200.
    private static final long MAX_BYTES = 4L << 30;

    private final StatementBinder binder;
    private final RowScope scope;
    private final FunctionContext context;

    public DetachedScope(SqlCatalog catalog, TableDefinition table, FunctionContext context) {
        this.context = new WithoutUsersCode(context);
        FunctionCatalog builtIns =
                BuiltIns.CATALOG.forDatabase(
                        catalog.types().defaultCollation(),
                        !EarlierRules.areOnOnceCommitted(catalog));
        binder =
                StatementBinder.forDefinitions(
                        new Names(
                                catalog,
                                List.of(),
                                ExtensionMembers.addedTo(builtIns, catalog),
                                this.context));
        scope =
                binder.scope(
                        table.name(),
                        table.columns().stream()
                                .map(each -> new Column(each.name(), each.type(), each.number()))
                                .toList());
    }

    public RowScope scope() {
        return scope;
    }

    /// Ends the binding. The result gives an execution for each row, to one thread at a time.
    public Supplier<Execution> finish() {
        BoundStatement bound = binder.finish();
        var evaluation = new Evaluation(context);
        return () -> bound.start(evaluation, new Object[0]);
    }

    /// @param searchPath the oids of schemas
    private record Names(
            SqlCatalog catalog,
            List<Integer> searchPath,
            FunctionCatalog functions,
            TypeContext typeContext)
            implements Namespace {
        @Override
        public Optional<Relation> relation(@Nullable String schema, String name) {
            return Optional.empty();
        }

        @Override
        public Optional<SqlType> type(@Nullable String schema, String name) {
            return (schema == null
                            ? searchPath.stream()
                            : catalog.schema(schema).map(SchemaDefinition::oid).stream())
                    .flatMap(oid -> catalog.type(oid, name).stream())
                    .findFirst();
        }

        @Override
        public Namespace forStoredText(Bindings bindings) {
            return new Names(catalog, bindings.searchPath(), functions, typeContext);
        }

        @Override
        public boolean isForStoredText() {
            return true;
        }
    }

    /// The checks of a domain could call a routine, which would run with the session's rights. The
    /// stored rows have passed them.
    private record WithoutUsersCode(FunctionContext session) implements FunctionContext {
        @Override
        public ZoneId timeZone() {
            return session.timeZone();
        }

        @Override
        public TextStyle style() {
            return session.style();
        }

        @Override
        public long transactionUnixMicros() {
            return session.transactionUnixMicros();
        }

        @Override
        public long statementUnixMicros() {
            return session.statementUnixMicros();
        }

        @Override
        public long clockUnixMicros() {
            return session.clockUnixMicros();
        }

        @Override
        public long randomLong() {
            return session.randomLong();
        }

        @Override
        public String objectName(TypeKind kind, long oid) {
            return session.objectName(kind, oid);
        }

        @Override
        public long objectId(TypeKind kind, String name) {
            return session.objectId(kind, name);
        }

        @Override
        public void checkInterrupt() {
            session.checkInterrupt();
        }

        @Override
        public void reserveValue(long bytes) {
            session.reserveValue(bytes);
        }

        @Override
        public <T> T service(Class<T> type) {
            return session.service(type);
        }

        @Override
        public void checkDomain(SqlType domain, @Nullable Object value) {}
    }

    /// An expression holds no rows, and reads nothing that needs a right.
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
