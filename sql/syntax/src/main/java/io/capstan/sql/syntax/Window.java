package io.capstan.sql.syntax;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// The rows that a window function sees.
public sealed interface Window {
    int position();

    /// `OVER name`.
    record Named(String name, int position) implements Window {}

    /// `([base] PARTITION BY ... ORDER BY ... frame)`.
    record Specification(
            @Nullable String base,
            List<Expr> partitionBy,
            List<SortKey> orderBy,
            @Nullable Frame frame,
            int position)
            implements Window {}

    /// One item of the WINDOW clause.
    record Definition(String name, Specification specification) {}

    /// A frame clause. The parser has checked the order of the bounds.
    ///
    /// @param between whether the end is written
    record Frame(Unit unit, boolean between, Bound start, Bound end, Exclusion exclusion) {}

    /// One end of a frame; only PRECEDING and FOLLOWING have an offset.
    record Bound(BoundKind kind, @Nullable Expr offset) {}

    /// What an offset counts.
    enum Unit {
        ROWS,
        RANGE,
        GROUPS
    }

    /// Where a bound lies, from first to last.
    enum BoundKind {
        UNBOUNDED_PRECEDING,
        PRECEDING,
        CURRENT_ROW,
        FOLLOWING,
        UNBOUNDED_FOLLOWING
    }

    /// The EXCLUDE clause.
    enum Exclusion {
        NO_OTHERS,
        CURRENT_ROW,
        GROUP,
        TIES
    }
}
