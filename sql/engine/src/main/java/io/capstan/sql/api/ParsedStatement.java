package io.capstan.sql.api;

import java.util.List;

/// A statement with valid syntax whose names are not yet resolved.
public interface ParsedStatement {
    /// Resolves names and types in the session's current transaction, if there is one.
    ///
    /// @param parameterOids the types of the first parameters. The statement determines the type of
    ///   any further parameter, and of those given as 0.
    PreparedStatement prepare(List<Integer> parameterOids);

    /// Like [#prepare], for a statement that runs once, at once and without parameters. Its result
    /// columns are asked for after the first [Portal#next], and may change until then.
    PreparedStatement prepareOnce();
}
