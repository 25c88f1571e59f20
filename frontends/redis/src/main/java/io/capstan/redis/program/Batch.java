package io.capstan.redis.program;

import io.capstan.core.request.ProgramCall;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import io.capstan.redis.store.Database;
import java.util.ArrayList;
import java.util.List;

/// Units of several clients that share a call of the program, and so an entry of the log. They run
/// in their order.
///
/// @param freesSpace whether all its writes only delete, pop or trim
/// @param roomBytes what it may write to a memory table; 0 for a table on disk
public record Batch(
        Database.Mode mode, boolean freesSpace, int database, long roomBytes, List<Unit> units) {
    /// Their positions are stored.
    private static final List<Database.Mode> MODES =
            List.of(Database.Mode.COMMAND, Database.Mode.QUERY, Database.Mode.STALE_QUERY);

    public ProgramCall call() {
        int bytes = 16;
        for (Unit unit : units) bytes += unit.bytes();
        WireWriter out = new WireWriter(bytes).u8(DatabaseProgram.RUN).bool(freesSpace);
        out.u8(MODES.indexOf(mode)).u8(database).varint(roomBytes);
        for (Unit unit : units) unit.write(out);
        return DatabaseProgram.call(out.take());
    }

    static Batch read(WireReader in) {
        boolean frees = in.bool();
        Batch batch = new Batch(MODES.get(in.u8()), frees, in.u8(), in.varint(), new ArrayList<>());
        while (in.remaining() > 0) batch.units.add(Unit.read(in));
        return batch;
    }
}
