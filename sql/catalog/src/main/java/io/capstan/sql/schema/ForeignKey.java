package io.capstan.sql.schema;

import java.util.List;

/// A foreign key of a table, the child: the values of `columns` must exist in the parent table.
///
/// @param parentIndexOid the parent's unique index on `parentColumns`
/// @param validated false after `NOT VALID`: older rows may violate it
public record ForeignKey(
        int oid,
        String name,
        List<Integer> columns,
        int parentOid,
        int parentIndexOid,
        List<Integer> parentColumns,
        Action onUpdate,
        Action onDelete,
        boolean matchFull,
        Timing timing,
        boolean validated) {

    /// What happens to child rows when their parent's key goes away.
    public enum Action {
        NO_ACTION,
        RESTRICT,
        CASCADE,
        SET_NULL,
        SET_DEFAULT
    }

    /// Whether the check can wait until the commit, and whether it does by default.
    public enum Timing {
        NOT_DEFERRABLE,
        INITIALLY_IMMEDIATE,
        INITIALLY_DEFERRED
    }

    public ForeignKey {
        columns = List.copyOf(columns);
        parentColumns = List.copyOf(parentColumns);
    }

    public ForeignKey withName(String newName) {
        return copy(newName, validated);
    }

    public ForeignKey with(Timing newTiming) {
        return new ForeignKey(
                oid,
                name,
                columns,
                parentOid,
                parentIndexOid,
                parentColumns,
                onUpdate,
                onDelete,
                matchFull,
                newTiming,
                validated);
    }

    public ForeignKey asValidated() {
        return copy(name, true);
    }

    private ForeignKey copy(String newName, boolean nowValidated) {
        return new ForeignKey(
                oid,
                newName,
                columns,
                parentOid,
                parentIndexOid,
                parentColumns,
                onUpdate,
                onDelete,
                matchFull,
                timing,
                nowValidated);
    }
}
