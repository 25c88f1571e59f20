package io.capstan.sql.binder;

import io.capstan.sql.expression.Execution;
import io.capstan.sql.plan.OutputColumn;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A bound INSERT, UPDATE or DELETE inside WITH. It runs once and completely, before the main
/// statement, which must not see its writes.
public interface WriteInWith {
    /// The columns of RETURNING; none without that clause.
    List<OutputColumn> columns();

    List<@Nullable Object[]> run(Execution execution);
}
