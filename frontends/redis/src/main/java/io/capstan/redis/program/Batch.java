package io.capstan.redis.program;

import io.capstan.core.Bytes;
import io.capstan.core.request.ProgramCall;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import io.capstan.redis.store.Database;
import io.capstan.redis.store.Limits;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Units of several clients that share a call of the program, and so an entry of the log. They run
/// in their order.
///
/// @param freesSpace whether all its writes only delete, pop or trim
/// @param roomBytes what it may write to a memory table; 0 for a table on disk
/// @param limits null below cluster version 15
/// @param requests for how many a rate limit charges it, from 1 to 256
public record Batch(
        Database.Mode mode,
        boolean freesSpace,
        int database,
        long roomBytes,
        @Nullable Limits limits,
        int requests,
        List<Unit> units) {
    /// Where a call with limits has what its node asks for before it runs.
    private static final int REQUESTS_AT = 2;

    private static final int IS_LONG_AT = 3;

    /// Their positions are stored.
    private static final List<Database.Mode> MODES =
            List.of(Database.Mode.COMMAND, Database.Mode.QUERY, Database.Mode.STALE_QUERY);

    public ProgramCall call() {
        int bytes = 32;
        for (Unit unit : units) bytes += unit.bytes();
        WireWriter out =
                new WireWriter(bytes)
                        .u8(limits == null ? DatabaseProgram.RUN : DatabaseProgram.RUN_WITH_LIMITS)
                        .bool(freesSpace);
        if (limits != null) limits.write(out.u8(requests - 1));
        out.u8(MODES.indexOf(mode)).u8(database).varint(roomBytes);
        for (Unit unit : units) unit.write(out);
        return DatabaseProgram.call(out.take());
    }

    static boolean isLong(Bytes arguments) {
        return arguments.at(0) == DatabaseProgram.RUN_WITH_LIMITS && arguments.at(IS_LONG_AT) != 0;
    }

    static int requests(Bytes arguments) {
        return arguments.at(0) == DatabaseProgram.RUN_WITH_LIMITS
                ? 1 + (arguments.at(REQUESTS_AT) & 0xff)
                : 1;
    }

    static Batch read(WireReader in, boolean hasLimits) {
        boolean frees = in.bool();
        int requests = hasLimits ? 1 + in.u8() : 1;
        Limits limits = hasLimits ? Limits.read(in) : null;
        Batch batch =
                new Batch(
                        MODES.get(in.u8()),
                        frees,
                        in.u8(),
                        in.varint(),
                        limits,
                        requests,
                        new ArrayList<>());
        while (in.remaining() > 0) batch.units.add(Unit.read(in));
        return batch;
    }
}
