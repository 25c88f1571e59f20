package io.capstan.checker.linearizability;

/// The result of one search on the operations of one key.
sealed interface SearchResult {
    /// An order exists that explains all operations.
    record Linearizable() implements SearchResult {}

    /// No order explains all operations.
    ///
    /// @param at the operation whose completion made the history invalid, or [#UNKNOWN_OPERATION]
    record NotLinearizable(int at) implements SearchResult {
        /// The search does not know which completion it was.
        static final int UNKNOWN_OPERATION = -1;
    }

    /// A limit was reached before the search ended.
    record Undecided(String reason) implements SearchResult {}
}
