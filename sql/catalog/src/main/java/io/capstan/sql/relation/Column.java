package io.capstan.sql.relation;

import io.capstan.sql.type.SqlType;
import java.util.List;

/// A column of a relation.
///
/// @param number the column's `attnum`, which clients see in row descriptions
/// @param hidden whether SQL cannot name the column, like the row id of a table without primary key
public record Column(String name, SqlType type, int number, boolean notNull, boolean hidden) {
    public static final Column CTID = new Column("ctid", SqlType.TID, -1, true, true);
    public static final Column TABLEOID = new Column("tableoid", SqlType.OID, -6, true, true);

    /// What `xmin` shows: a number for the transaction that has last written the row. It follows
    /// the table's own columns.
    public static final Column VERSION = new Column("row version", SqlType.XID, -2, true, true);

    /// No table has so many columns, so programs that know no versions skip it.
    public static final int STORED_VERSION_NUMBER = 2047;

    /// Its number in stored rows.
    public int storedNumber() {
        return equals(VERSION) ? STORED_VERSION_NUMBER : number;
    }

    /// Whether the column is younger than the view that reads it. Then only whole rows show it.
    public boolean isAddedLater() {
        return hidden && number > 0;
    }

    /// A visible column that may be null.
    public Column(String name, SqlType type, int number) {
        this(name, type, number, false, false);
    }

    /// Whether PostgreSQL has a system column of this name.
    public static boolean isSystemName(String name) {
        return List.of("ctid", "xmin", "xmax", "cmin", "cmax", "tableoid").contains(name);
    }
}
