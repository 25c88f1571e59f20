package io.capstan.sql.syntax;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// What follows the columns of a primary key, a unique or an exclusion constraint.
///
/// @param usingIndex the existing index that ALTER TABLE turns into the constraint
public record KeyClauses(
        List<String> include,
        @Nullable String usingIndex,
        boolean deferrable,
        boolean initiallyDeferred) {
    public static final KeyClauses NONE = new KeyClauses(List.of(), null, false, false);

    public KeyClauses withTiming(boolean canDefer, boolean deferred) {
        return new KeyClauses(include, usingIndex, canDefer, deferred);
    }
}
