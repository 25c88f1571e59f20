package io.capstan.backup.job;

import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/// What a restore changes, as users see it: rows of tables, without index entries and garbage.
public final class RestoreChanges {
    final List<String> droppedTables = new ArrayList<>();
    final List<String> returningTables = new ArrayList<>();
    private final SortedMap<String, Long> lostByTable = new TreeMap<>();
    private long added;
    private long overwritten;
    private long deleted;

    RestoreChanges() {}

    void count(String table, boolean existsBefore, boolean existsAfter, boolean isEqual) {
        count(table, existsBefore, existsAfter, isEqual, 1);
    }

    void count(
            String table, boolean existsBefore, boolean existsAfter, boolean isEqual, long rows) {
        if (existsBefore && !(existsAfter && isEqual)) lostByTable.merge(table, rows, Long::sum);
        if (existsBefore && !existsAfter) deleted += rows;
        else if (existsAfter && !existsBefore) added += rows;
        else if (existsBefore && !isEqual) overwritten += rows;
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

    /// The rows that are overwritten or deleted, by the names under which people know their tables.
    public SortedMap<String, Long> lostByTable() {
        return lostByTable;
    }
}
