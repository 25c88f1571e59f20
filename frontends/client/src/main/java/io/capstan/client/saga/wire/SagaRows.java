package io.capstan.client.saga.wire;

import io.capstan.core.Bytes;

/// What a restore must know about the table of sagas. `frontends/design/sagas.md` lists its rows.
public final class SagaRows {
    /// Like all names that begin with `sql.`, it is hidden from SQL and closed to users. No
    /// database can have a table of this name.
    public static final String TABLE = "sql..sagas";

    /// Begins the keys that say which node runs which saga. They sort before all others.
    public static final String LEASES = "lease/";

    private SagaRows() {}

    /// Such a row is not restored, so a restored saga waits until somebody resumes it.
    public static boolean isLease(String table, Bytes key) {
        return table.equals(TABLE) && key.startsWith(Bytes.utf8(LEASES));
    }
}
