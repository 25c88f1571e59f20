package io.capstan.sql.binder;

import io.capstan.sql.expression.Execution;
import io.capstan.sql.plan.OutputColumn;
import io.capstan.sql.relation.Relation;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// A bound INSERT, UPDATE or DELETE inside WITH. It runs once and completely. The other parts of
/// the statement must not see its writes.
public interface WriteInWith {
    /// The columns of RETURNING; none without that clause.
    List<OutputColumn> columns();

    List<@Nullable Object[]> run(Execution execution);

    /// The relation whose rows it searches and changes, which may free unique keys.
    default Optional<Relation> searchedTarget() {
        return Optional.empty();
    }

    /// The oid of the relation in which it fails if a unique key is taken, or 0.
    default int needsKeysIn() {
        return 0;
    }
}
