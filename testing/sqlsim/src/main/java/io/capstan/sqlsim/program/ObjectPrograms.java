package io.capstan.sqlsim.program;

import io.capstan.kernel.trace.CoverageMark;
import java.util.List;

/// The programs of the workload `sql-objects`, whose schemas have more than plain tables, and
/// change while sessions on other nodes use them.
public final class ObjectPrograms {
    /// What a campaign of it must have committed at least once.
    public enum Mark implements CoverageMark {
        ROW_CHANGED_PARTITION,
        PARTITION_ATTACHED,
        PARTITION_DETACHED,
        KEYS_SWAPPED,
        POLICY_CHANGED,
        POLICY_PASSED,
        STAY_BOOKED,
        VIEW_REFRESHED,
        TRIGGER_FIRED,
        TRIGGER_RAN_ON_LOOP,
        TRIGGER_INSERTED_BATCH,
        TRIGGER_UNDONE,
        TRIGGER_REPLACED,
        ROUTINE_WROTE,
        LABEL_ADDED,
        LABEL_RENAMED,
        LABEL_USED,
        DOCUMENT_FOUND,
        INVERTED_INDEX_BUILT
    }

    private ObjectPrograms() {}

    public static List<Program> all() {
        return List.of(
                new Parcels(),
                new Rankings(),
                new Permits(),
                new Bookings(),
                new AuditedPrices(),
                new CountedVisits(),
                new Tickets(),
                new Articles());
    }
}
