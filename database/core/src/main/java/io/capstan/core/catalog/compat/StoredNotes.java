package io.capstan.core.catalog.compat;

import io.capstan.core.Internal;
import java.util.function.BiFunction;

/// A job's note as release 0.5 stores it: one text, whose beginning says that the job is blocked.
///
/// The commands and clients of releases up to 0.5 read the rows of jobs themselves, at any cluster
/// version, and would skip a row with a further field.
@Internal
public final class StoredNotes {
    private static final String BLOCKED = "needs a decision: ";

    private StoredNotes() {}

    public static String encode(String text, boolean isBlocked) {
        return isBlocked ? BLOCKED + text : text;
    }

    public static <T> T decode(String stored, BiFunction<String, Boolean, T> note) {
        boolean isBlocked = stored.startsWith(BLOCKED);
        return note.apply(isBlocked ? stored.substring(BLOCKED.length()) : stored, isBlocked);
    }
}
