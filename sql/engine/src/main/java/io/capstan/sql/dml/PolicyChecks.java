package io.capstan.sql.dml;

import io.capstan.sql.binder.PolicyBinder;
import io.capstan.sql.binder.TargetRelation;
import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.expression.Execution;
import io.capstan.sql.relation.BaseTable;
import io.capstan.sql.relation.RowPolicies;
import io.capstan.sql.schema.WriteOperation;
import io.capstan.sql.syntax.Dml;
import io.capstan.sql.syntax.SqlPrivilege;
import io.capstan.sql.table.write.RowChange;
import io.capstan.sql.table.write.RowCheck;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// What row-level security asks of the rows that one statement writes. A row that the statement
/// cannot see is left out silently, but one that fails these checks is an error.
///
/// @param changing for the old rows that MERGE or ON CONFLICT have chosen, by operation
record PolicyChecks(
        String table,
        Map<WriteOperation, List<PolicyBinder.Check>> writing,
        Map<WriteOperation, List<PolicyBinder.Check>> changing,
        List<PolicyBinder.Check> seeing,
        boolean merges) {
    static final PolicyChecks NONE =
            new PolicyChecks(
                    "",
                    new EnumMap<>(WriteOperation.class),
                    new EnumMap<>(WriteOperation.class),
                    List.of(),
                    false);

    /// A statement that reads its target must also be able to see the rows that it writes.
    static PolicyChecks of(
            Dml statement, TargetRelation target, boolean readsTarget, PolicyBinder binder) {
        RowPolicies policies = binder.of(target.base(), target.viewOid()).orElse(null);
        if (policies == null) return NONE;
        var table = (BaseTable) target.base();
        boolean merges = statement instanceof Dml.Merge;
        List<PolicyBinder.Check> seeing =
                readsTarget
                        ? binder.checks(policies, table, SqlPrivilege.SELECT, false)
                        : List.of();
        var checks =
                new PolicyChecks(
                        table.name(),
                        new EnumMap<>(WriteOperation.class),
                        new EnumMap<>(WriteOperation.class),
                        seeing,
                        merges);
        for (WriteOperation operation : operations(statement)) {
            SqlPrivilege command = SqlPrivilege.valueOf(operation.name());
            if (operation != WriteOperation.DELETE)
                checks.writing.put(
                        operation,
                        concat(
                                binder.checks(policies, table, command, true),
                                merges && operation == WriteOperation.INSERT ? List.of() : seeing));
            if (operation != WriteOperation.INSERT && (merges || statement instanceof Dml.Insert))
                checks.changing.put(
                        operation, concat(binder.checks(policies, table, command, false), seeing));
        }
        return checks;
    }

    private static List<WriteOperation> operations(Dml statement) {
        return switch (statement) {
            case Dml.Insert insert ->
                    insert.onConflict() == null || insert.onConflict().assignments().isEmpty()
                            ? List.of(WriteOperation.INSERT)
                            : List.of(WriteOperation.INSERT, WriteOperation.UPDATE);
            case Dml.Update _ -> List.of(WriteOperation.UPDATE);
            case Dml.Delete _ -> List.of();
            case Dml.Merge merge ->
                    merge.clauses().stream()
                            .flatMap(clause -> MergeClause.operationOf(clause).stream())
                            .distinct()
                            .toList();
        };
    }

    private static <T> List<T> concat(List<T> first, List<T> second) {
        return Stream.concat(first.stream(), second.stream()).toList();
    }

    /// `others` are those of the views.
    List<RowCheck> before(List<RowCheck> others, WriteOperation operation, Execution execution) {
        if (!writing.containsKey(operation)) return others;
        RowCheck own =
                new RowCheck() {
                    @Override
                    public void beforeWrite(RowChange change) {
                        requireWritable(operation, change.result(), execution);
                    }
                };
        return concat(List.of(own), others);
    }

    void requireWritable(WriteOperation operation, @Nullable Object[] row, Execution execution) {
        failed(writing.get(operation), row, execution)
                .ifPresent(check -> {
                    throw violation("new", check, "");
                });
    }

    /// Call it before the statement's own expressions see the row.
    void requireChangeable(WriteOperation operation, @Nullable Object[] row, Execution execution) {
        failed(changing.get(operation), row, execution)
                .ifPresent(check -> {
                    throw violation(merges ? "target" : "new", check, " (USING expression)");
                });
    }

    boolean isVisible(@Nullable Object[] row, Execution execution) {
        return failed(seeing, row, execution).isEmpty();
    }

    private static Optional<PolicyBinder.Check> failed(
            @Nullable List<PolicyBinder.Check> checks,
            @Nullable Object[] row,
            Execution execution) {
        if (checks != null)
            for (PolicyBinder.Check check : checks)
                if (!Objects.equals(check.test().evaluate(execution, row), true))
                    return Optional.of(check);
        return Optional.empty();
    }

    private SqlException violation(String row, PolicyBinder.Check check, String part) {
        return SqlErrors.of(
                SqlState.INSUFFICIENT_PRIVILEGE,
                "%s row violates row-level security policy%s%s for table \"%s\"",
                row,
                check.policy().isEmpty() ? "" : " \"" + check.policy() + '"',
                part,
                table);
    }
}
