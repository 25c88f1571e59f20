package io.capstan.sql.api;

import io.capstan.sql.type.SqlType;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// A statement that can run many times. It follows schema changes, and fails with 0A000 if one
/// changes its result columns.
public interface PreparedStatement {
    List<SqlType> parameterTypes();

    /// Empty for a statement without a result set, which includes `COPY`.
    Optional<List<ResultColumn>> columns();

    /// Whether [#columns] would return without waiting.
    default boolean knowsColumns() {
        return false;
    }

    /// Whether there are [#columns]. Unlike those, this is known without asking the cluster whether
    /// the schema has changed.
    default boolean returnsRows() {
        return columns().isPresent();
    }

    /// Whether its portals are worth a [Portal#offer]. If so, [#bind] and [#returnsRows] never
    /// wait, nor does reading its parameters or printing its results. Never waits itself.
    default boolean isShort() {
        return false;
    }

    /// Whether it fetches from a BINARY cursor. That counts where the client names no format.
    default boolean prefersBinary() {
        return false;
    }

    /// Gives each parameter a value of its type. Nothing runs until [Portal#next].
    Portal bind(@Nullable Object[] parameters);
}
