package io.capstan.sql.memory;

import io.capstan.kernel.memory.NodeMemory;
import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import java.util.Optional;

/// What all sessions of a node share: their part of its memory budget, which the setting
/// `sql.memory` limits, and the temporary files.
public record SqlMemory(NodeMemory budget, Optional<TemporaryFiles> files) {
    /// Counts nothing and refuses nothing.
    public static final SqlMemory UNLIMITED = new SqlMemory(NodeMemory.UNLIMITED);

    public SqlMemory(NodeMemory budget) {
        this(budget, Optional.empty());
    }

    SqlException refusal(long sessionBytes) {
        String setting = budget.isLimitedByWhole() ? "memory_budget" : "sql.memory";
        return new SqlException(
                        SqlState.OUT_OF_MEMORY,
                        "out of memory: the node's " + setting + " is used up")
                .withDetail(
                        SqlErrors.format(
                                "This session needs at least %s kB. All sessions of the node hold"
                                        + " %s kB of %s kB.",
                                sessionBytes >> 10,
                                budget.usedBytes() >> 10,
                                budget.limitBytes() >> 10))
                .withHint(
                        "Retry when other statements, cursors or transactions have ended, or raise"
                                + " the node's setting "
                                + setting
                                + ".");
    }
}
