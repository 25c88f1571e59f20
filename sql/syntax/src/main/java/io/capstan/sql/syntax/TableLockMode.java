package io.capstan.sql.syntax;

import java.util.Arrays;

/// The modes of LOCK TABLE, with their conflicts (PostgreSQL's manual, "Explicit Locking").
public enum TableLockMode {
    ACCESS_SHARE(".......X"),
    ROW_SHARE("......XX"),
    ROW_EXCLUSIVE("....XXXX"),
    SHARE_UPDATE_EXCLUSIVE("...XXXXX"),
    SHARE("..XX.XXX"),
    SHARE_ROW_EXCLUSIVE("..XXXXXX"),
    EXCLUSIVE(".XXXXXXX"),
    ACCESS_EXCLUSIVE("XXXXXXXX");

    /// One character for each mode, in this order; X is a conflict.
    private final String conflicts;

    TableLockMode(String conflicts) {
        this.conflicts = conflicts;
    }

    @SuppressWarnings("EnumOrdinal") // the table above is in the order of the constants
    public boolean conflictsWith(TableLockMode other) {
        return conflicts.charAt(other.ordinal()) == 'X';
    }

    public boolean excludesWriters() {
        return conflictsWith(ROW_EXCLUSIVE);
    }

    /// The mode that excludes exactly what either of the two excludes. SHARE and ROW EXCLUSIVE give
    /// SHARE ROW EXCLUSIVE.
    public TableLockMode and(TableLockMode other) {
        return Arrays.stream(values())
                .filter(mode -> mode.includes(this) && mode.includes(other))
                .findFirst()
                .orElseThrow();
    }

    private boolean includes(TableLockMode other) {
        return Arrays.stream(values())
                .allMatch(mode -> conflictsWith(mode) || !other.conflictsWith(mode));
    }
}
