package io.capstan.sqlsim.program;

import io.capstan.kernel.trace.CoverageMark;
import java.util.List;

/// The programs of the workload `sql-sessions`, in which sessions tell and exclude each other.
public final class SessionPrograms {
    /// What a campaign of it must have done at least once.
    public enum Mark implements CoverageMark {
        NOTIFICATION_RECEIVED,
        LISTENER_CAUGHT_UP,
        LOCK_SHARED,
        LOCK_STRENGTHENED,
        UPDATED_UNDER_KEY_SHARE
    }

    private SessionPrograms() {}

    public static List<Program> all() {
        return List.of(new Notifications(), new SharedLocks(), new KeyShares());
    }
}
