package io.capstan.redis.cluster;

import io.capstan.redis.program.Unit;
import io.capstan.redis.store.Database;
import io.capstan.serving.session.User;
import java.util.List;

/// The next units of one connection. They run in their order, in one [Batch].
///
/// @param freeingUnits so many of the first units only read, delete, pop or trim
public record Submission(User user, Database.Mode mode, int freeingUnits, List<Unit> units) {
    /// A batch takes no further unit once it has so many units or bytes.
    public static final int MAX_UNITS = 256;

    public static final int MAX_BYTES = 256 << 10;

    public static Submission of(User user, Database.Mode mode, boolean freesSpace, Unit unit) {
        return new Submission(user, mode, freesSpace ? 1 : 0, List.of(unit));
    }

    boolean freesSpace() {
        return freeingUnits >= units.size();
    }

    int bytes() {
        int bytes = 0;
        for (Unit unit : units) bytes += unit.bytes();
        return bytes;
    }

    Submission first(int count) {
        return new Submission(user, mode, freeingUnits, units.subList(0, count));
    }

    Submission asCommand() {
        return new Submission(user, Database.Mode.COMMAND, freeingUnits, units);
    }
}
