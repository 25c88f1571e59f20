package io.capstan.sql.parser;

/// A word with a meaning in the grammar.
///
/// @param bareLabel whether it can name a result column without AS
public record Keyword(String word, Category category, boolean bareLabel) {
    /// What a keyword can still name without quotes.
    public enum Category {
        UNRESERVED,
        COLUMN_NAME,
        TYPE_OR_FUNCTION_NAME,
        RESERVED
    }
}
