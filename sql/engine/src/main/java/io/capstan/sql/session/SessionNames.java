package io.capstan.sql.session;

import io.capstan.sql.function.FunctionCatalog;
import io.capstan.sql.relation.Namespace;
import io.capstan.sql.relation.PlanningContext;
import io.capstan.sql.relation.Relation;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.syntax.Expr;
import io.capstan.sql.system.SystemCatalog;
import io.capstan.sql.table.CatalogNamespace;
import io.capstan.sql.table.write.WritableTable;
import io.capstan.sql.type.TypeContext;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Keeps a session's namespaces and bound tables. Plans stay valid as long as their namespace is
/// the same object, so it is replaced only when the catalog or the search path has changed.
final class SessionNames {
    /// The names and plans of so many search paths are kept, for functions that set their own.
    private static final int MAX_EARLIER_NAMES = 8;

    private final SessionContext context;

    private final List<CatalogNamespace> earlierNames = new ArrayList<>();
    private final Map<TableDefinition, WritableTable> writableTables = new LinkedHashMap<>();
    private @Nullable CatalogNamespace names;

    SessionNames(SessionContext context) {
        this.context = context;
    }

    CatalogNamespace of(SqlCatalog catalog, List<String> searchPath) {
        if (names == null || !names.isFor(catalog, searchPath)) {
            writableTables.clear();
            context.access().noteCatalog(catalog);
            context.shown().forgetCatalog();
            names = namesFor(catalog, searchPath);
        }
        return names;
    }

    void forget() {
        names = null;
        earlierNames.clear();
    }

    private CatalogNamespace namesFor(SqlCatalog catalog, List<String> searchPath) {
        earlierNames.removeIf(earlier -> !earlier.catalog().equals(catalog));
        for (CatalogNamespace earlier : earlierNames)
            if (earlier.isFor(catalog, searchPath)) return earlier;
        if (earlierNames.size() == MAX_EARLIER_NAMES) earlierNames.removeFirst();
        earlierNames.add(
                new CatalogNamespace(
                        catalog,
                        searchPath,
                        context.database(),
                        new BuiltInNames(context.functions(), Optional.of(context))));
        return earlierNames.getLast();
    }

    /// `current` is what [#of] has just returned.
    WritableTable writable(CatalogNamespace current, TableDefinition table) {
        return writableTables.computeIfAbsent(table, _ -> new WritableTable(current, table));
    }

    /// The functions and system tables that every database has.
    private record BuiltInNames(TypeContext typeContext, Optional<PlanningContext> planning)
            implements Namespace {
        @Override
        public Optional<Relation> relation(@Nullable String schema, String name) {
            return schema == null ? Optional.empty() : SystemCatalog.relation(schema, name);
        }

        @Override
        public FunctionCatalog functions() {
            return SessionFunctions.CATALOG;
        }

        @Override
        public Namespace asOf(Expr time) {
            var context = (SessionContext) planning.orElseThrow();
            context.requireEvaluation("AS OF SYSTEM TIME");
            return context.state().pastReads().names(time, context);
        }
    }
}
