package io.capstan.sql.tentative;

import java.util.SortedSet;
import java.util.TreeSet;

/// Why a tentative transaction is not applied.
///
/// @param detail a sentence for the person who decides
/// @param behind the ids of the held transactions on which it depends
public record Hold(Cause cause, String detail, SortedSet<Long> behind) {
    public enum Cause {
        /// A statement or the commit fails, or the user cannot connect.
        ERROR,
        /// A statement answers differently.
        ANSWER,
        /// It changes other rows than on the side, or deletes a row that has changed.
        ROWS,
        /// Both sides have changed a value.
        CONFLICT,
        /// It writes a key that a held transaction generated.
        KEY
    }

    public Hold(Cause cause, String detail) {
        this(cause, detail, new TreeSet<>());
    }
}
