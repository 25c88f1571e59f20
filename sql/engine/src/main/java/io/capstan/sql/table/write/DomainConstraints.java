package io.capstan.sql.table.write;

import io.capstan.sql.binder.BoundStatement;
import io.capstan.sql.binder.Clause;
import io.capstan.sql.binder.RowExpression;
import io.capstan.sql.binder.RowScope;
import io.capstan.sql.binder.StatementBinder;
import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.expression.Execution;
import io.capstan.sql.relation.Column;
import io.capstan.sql.schema.CheckConstraint;
import io.capstan.sql.schema.DomainDefinition;
import io.capstan.sql.table.CatalogNamespace;
import io.capstan.sql.type.SqlType;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Checks values against the constraints of domains, for one session and one version of the
/// catalog. It binds a domain's checks when it first needs them.
public final class DomainConstraints {
    /// A check may cast to its own domain. Deeper nesting fails with 54001.
    private static final int MAX_DEPTH = 64;

    private record Bound(
            List<CheckConstraint> checks,
            List<RowExpression> conditions,
            BoundStatement statement) {}

    private final CatalogNamespace names;
    private final WriteContext context;
    private final Map<Integer, Bound> bound = new TreeMap<>();
    private int depth;

    public DomainConstraints(WriteContext context) {
        this.names = context.names();
        this.context = context;
    }

    public boolean isCurrent() {
        return names.equals(context.names());
    }

    /// Where `VALUE` names the value being checked.
    public static RowScope scope(StatementBinder binder, DomainDefinition domain) {
        return binder.scope(domain.name(), List.of(new Column("value", domain.base(), 1)));
    }

    /// Tells which values violate one check.
    public static Predicate<@Nullable Object> violationOf(
            DomainDefinition domain, CheckConstraint check, WriteContext context) {
        Bound one = bind(domain, List.of(check), context.names());
        return value -> violated(one, value, context).isPresent();
    }

    /// Tells what the domain's own checks call.
    public static BoundStatement bindChecks(DomainDefinition domain, CatalogNamespace names) {
        return bind(domain, domain.checks(), names).statement();
    }

    /// Checks the innermost domain first. Errors name the outermost one, as in PostgreSQL.
    public void check(SqlType type, @Nullable Object value) {
        List<DomainDefinition> domains = new ArrayList<>();
        for (SqlType level = type;
                level.isDomain();
                level = Objects.requireNonNull(level.domain()).base())
            names.catalog()
                    .object(DomainDefinition.class, level.oid())
                    .ifPresent(domains::addFirst);
        if (value == null && domains.stream().anyMatch(DomainDefinition::notNull))
            throw SqlErrors.of(
                    SqlState.NOT_NULL_VIOLATION,
                    "domain %s does not allow null values",
                    type.displayName());
        if (depth == MAX_DEPTH)
            throw new SqlException(SqlState.STATEMENT_TOO_COMPLEX, "stack depth limit exceeded");
        depth++;
        try {
            for (DomainDefinition domain : domains) requireChecks(domain, type, value);
        } finally {
            depth--;
        }
    }

    private void requireChecks(DomainDefinition domain, SqlType type, @Nullable Object value) {
        names.requireWhole(domain.oid(), _ -> true);
        if (domain.checks().isEmpty()) return;
        Bound checks = bound.get(domain.oid());
        if (checks == null) {
            checks =
                    bind(
                            domain,
                            domain.checks().stream()
                                    .sorted(Comparator.comparing(CheckConstraint::name))
                                    .toList(),
                            names);
            bound.put(domain.oid(), checks);
        }
        String name = violated(checks, value, context).orElse(null);
        if (name != null)
            throw SqlErrors.of(
                            SqlState.CHECK_VIOLATION,
                            "value for domain %s violates check constraint \"%s\"",
                            type.displayName(),
                            name)
                    .withConstraint(name);
    }

    private static Bound bind(
            DomainDefinition domain, List<CheckConstraint> checks, CatalogNamespace names) {
        StatementBinder binder = StatementBinder.forDefinitions(names);
        RowScope scope = scope(binder, domain);
        try {
            List<RowExpression> conditions =
                    checks.stream()
                            .map(check -> scope.condition(check.condition(), Clause.CHECK))
                            .toList();
            return new Bound(checks, conditions, binder.finish());
        } catch (SqlException error) {
            throw error.withoutPosition();
        }
    }

    private static Optional<String> violated(
            Bound checks, @Nullable Object value, WriteContext context) {
        Execution execution = checks.statement().start(context, new Object[0]);
        @Nullable Object[] row = {value};
        for (int i = 0; i < checks.conditions().size(); i++) {
            if (Objects.equals(checks.conditions().get(i).evaluate(execution, row), false))
                return Optional.of(checks.checks().get(i).name());
        }
        return Optional.empty();
    }
}
