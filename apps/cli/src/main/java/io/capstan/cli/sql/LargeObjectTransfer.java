package io.capstan.cli.sql;

import java.sql.SQLException;

/// Copies a large object to another database under its oid, within the target's open transaction.
record LargeObjectTransfer(ShellConnection source, ShellConnection target) {
    private static final int PART_BYTES = 1 << 20;

    /// Returns false if the target has that oid with another content. Other rows may name it, so it
    /// stays.
    boolean copy(String oid) throws SQLException {
        boolean exists =
                !TableScript.ask(target, "SELECT 1 FROM pg_largeobject_metadata WHERE oid = " + oid)
                        .isEmpty();
        if (!exists) TableScript.ask(target, "SELECT lo_create(" + oid + ")");
        for (long at = 0; ; at += PART_BYTES) {
            String read = "SELECT encode(lo_get(%s, %s, %s), 'hex')".formatted(oid, at, PART_BYTES);
            String part = TableScript.ask(source, read).getFirst();
            if (!exists)
                TableScript.ask(
                        target,
                        "SELECT lo_put(%s, %s, decode('%s', 'hex'))".formatted(oid, at, part));
            else if (!TableScript.ask(target, read).contains(part)) return false;
            if (part.length() < 2 * PART_BYTES) return true;
        }
    }
}
