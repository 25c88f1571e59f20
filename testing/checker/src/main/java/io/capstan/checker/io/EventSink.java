package io.capstan.checker.io;

import io.capstan.checker.history.HistoryEvent;
import io.capstan.checker.history.MalformedHistoryException;

/// Receives events in the order of the file.
@FunctionalInterface
interface EventSink {
    /// Receives one event; returns false to stop the reader.
    boolean take(HistoryEvent event) throws MalformedHistoryException;

    /// Whether events may lack `:f` and `:process`, as Elle allows: they are then `:txn` and 0.
    default boolean takesTransactions() {
        return false;
    }
}
