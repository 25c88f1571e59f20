package io.capstan.redis.cluster;

import io.capstan.redis.program.Unit;
import io.capstan.redis.store.Database;
import io.capstan.serving.session.User;
import java.util.List;

/// The next units of one connection. They run in their order, in one [Batch].
///
/// @param freesSpace whether all its writes only delete, pop or trim
public record Submission(User user, Database.Mode mode, boolean freesSpace, List<Unit> units) {
    /// A batch takes no further unit once it has so many units or bytes.
    public static final int MAX_UNITS = 256;

    public static final int MAX_BYTES = 256 << 10;

    int bytes() {
        int bytes = 0;
        for (Unit unit : units) bytes += unit.bytes();
        return bytes;
    }

    Submission first(int count) {
        return new Submission(user, mode, freesSpace, units.subList(0, count));
    }

    Submission asCommand() {
        return new Submission(user, Database.Mode.COMMAND, freesSpace, units);
    }
}
