package io.capstan.sql.syntax;

/// The words of DECLARE around CURSOR.
///
/// @param held whether the cursor outlasts the commit of its transaction
public record CursorOptions(boolean binary, Scroll scroll, boolean held) {
    /// Whether a cursor can return to rows that it has passed.
    public enum Scroll {
        /// Neither SCROLL nor NO SCROLL: it can where that costs little.
        UNSPECIFIED,
        SCROLL,
        NO_SCROLL
    }
}
