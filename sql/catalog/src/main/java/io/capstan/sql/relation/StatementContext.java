package io.capstan.sql.relation;

import io.capstan.sql.function.FunctionContext;
import io.capstan.sql.memory.StatementMemory;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// What a running statement needs of its session.
public interface StatementContext {
    /// The context of function calls. A running statement regularly calls its `checkInterrupt`,
    /// which throws 57014 after a cancel request or the deadline.
    FunctionContext functions();

    /// How much memory the statement may hold in rows. Beyond it, the statement fails with 53200.
    long memoryLimitBytes();

    /// What the statement holds of the memory that all sessions share.
    StatementMemory memory();

    /// Reports that a row of the snapshot was gone once it was locked. It may have got another
    /// primary key, so the session throws, and starts the statement again if it can.
    default void rowVanished() {}

    /// Fails with 42501 unless the session's user has the privilege now.
    void require(Need need);

    /// Requires each of them. The result is a proof, with which a later call for the same needs can
    /// skip its checks for as long as the rights are the same.
    default @Nullable Object requireAll(List<Need> needs, @Nullable Object proof) {
        needs.forEach(this::require);
        return null;
    }
}
