package io.capstan.sql.tentative;

import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

/// Why a tentative transaction is not applied.
///
/// @param detail a sentence for the person who decides
/// @param behind the ids of the held transactions on which it depends
/// @param tableOids those of the changed rows that `detail` quotes
public record Hold(Cause cause, String detail, SortedSet<Long> behind, List<Integer> tableOids) {
    public enum Cause {
        /// A statement or the commit fails, or the user cannot connect.
        ERROR,
        /// A statement answers differently.
        ANSWER,
        /// It changes other rows than on the side, or deletes a row that has changed.
        ROWS,
        /// Both sides have changed a value.
        CONFLICT,
        /// It uses a key that a held transaction generated, inserted or removed.
        KEY
    }

    public Hold(Cause cause, String detail, SortedSet<Long> behind) {
        this(cause, detail, behind, List.of());
    }

    public Hold(Cause cause, String detail) {
        this(cause, detail, new TreeSet<>());
    }
}
