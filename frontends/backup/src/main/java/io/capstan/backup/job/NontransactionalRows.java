package io.capstan.backup.job;

import io.capstan.backup.log.Moment;

/// What a restore in place does with the present rows of tables without isolation, which no old
/// version has.
public enum NontransactionalRows {
    /// For a backup, whose tables are all of its time.
    REPLACE,

    /// For a moment, which has them as of an earlier backup, or as one replica had them. A table
    /// stays as it is, unless it is younger than the moment, and the saved rows only add to it.
    KEEP_NEWER,

    /// For a backup of the past, which has only a copy of their present.
    KEEP;

    public static NontransactionalRows defaultFor(Moment source) {
        return source.isFromLog() ? KEEP_NEWER : REPLACE;
    }
}
