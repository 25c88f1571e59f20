package io.capstan.backup.job;

import java.util.ArrayList;
import java.util.List;

/// What a restore changes, as users see it: rows of tables, without index entries and garbage.
public final class RestoreChanges {
    final List<String> droppedTables = new ArrayList<>();
    final List<String> returningTables = new ArrayList<>();
    private long added;
    private long overwritten;
    private long deleted;

    RestoreChanges() {}

    void count(boolean existsBefore, boolean existsAfter, boolean isEqual) {
        if (existsBefore && !existsAfter) deleted++;
        else if (existsAfter && !existsBefore) added++;
        else if (existsBefore && !isEqual) overwritten++;
    }

    public long added() {
        return added;
    }

    public long overwritten() {
        return overwritten;
    }

    public long deleted() {
        return deleted;
    }

    public long rows() {
        return added + overwritten + deleted;
    }

    /// The tables of SQL or a gateway that are newer than the backup.
    public List<String> droppedTables() {
        return droppedTables;
    }

    /// The SQL tables that only the backup has.
    public List<String> returningTables() {
        return returningTables;
    }
}
