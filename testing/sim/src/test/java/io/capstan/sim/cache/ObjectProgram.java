package io.capstan.sim.cache;

import io.capstan.core.Bytes;
import io.capstan.core.request.ProgramCall;
import io.capstan.core.shard.KeyRange;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import io.capstan.kernel.program.Deadline;
import io.capstan.kernel.program.ProgramBudget;
import io.capstan.kernel.program.ProgramRows;
import io.capstan.kernel.program.ShardProgram;
import io.capstan.kernel.program.ShardPrograms;
import java.util.List;

/// A shard program whose objects are a head row and [#PARTS] further rows. Its arguments are a step
/// and the number of an object.
final class ObjectProgram implements ShardProgram {
    enum Step {
        /// Counts in the object's head, and returns the count.
        WRITE,
        /// Returns the count, or nothing. It reads only the head.
        READ,
        DELETE,
        DELETE_LATER,
        /// Has the victims' keys instead of a number.
        EVICT,
        /// Returns how many objects there are, on a reader thread. Throws if one is broken.
        CHECK,
        /// Writes a row that belongs to no object.
        LITTER
    }

    static final int PARTS = 4;
    private static final int KIND = 64;
    private static final Bytes PARTITION = Bytes.ofLong(0);
    private static final Bytes HEADS = PARTITION.concat(Bytes.utf8("h"));
    private static final Bytes PART_ROWS = PARTITION.concat(Bytes.utf8("p"));
    private static final Bytes PART = Bytes.wrap(new byte[200]);

    static final ShardPrograms ALL =
            ShardPrograms.BUILT_IN
                    .with(KIND, new ObjectProgram())
                    .withEviction("redis", ObjectProgram::eviction);

    static ProgramCall call(Step step, long object) {
        return ProgramCall.onPrefix(
                KIND, PARTITION, new WireWriter().text(step.name()).i64(object).bytes());
    }

    private static ProgramCall eviction(List<Bytes> victims) {
        WireWriter out = new WireWriter().text(Step.EVICT.name()).i64(victims.size());
        victims.forEach(out::bytes);
        return ProgramCall.onPrefix(KIND, PARTITION, out.bytes());
    }

    @Override
    public boolean freesSpace(Bytes arguments) {
        return Step.valueOf(new WireReader(arguments).text()) == Step.DELETE;
    }

    @Override
    public Bytes run(Bytes arguments, ProgramRows rows) {
        WireReader in = new WireReader(arguments);
        Step step = Step.valueOf(in.text());
        long number = in.i64();
        Bytes id = Bytes.ofLong(number);
        switch (step) {
            case WRITE -> {
                return write(id, rows);
            }
            case READ -> {
                return rows.value(HEADS.concat(id)).orElse(Bytes.EMPTY);
            }
            case CHECK -> {
                return Bytes.ofLong(check(rows));
            }
            case DELETE -> delete(id, rows);
            case DELETE_LATER ->
                    rows.put(
                            Deadline.key(PARTITION, id),
                            new Deadline(
                                            rows.time().millis() + 10_000,
                                            0,
                                            KIND,
                                            call(Step.DELETE, number).arguments())
                                    .encode());
            case EVICT -> {
                for (int i = 0; i < number; i++) {
                    Bytes key = in.bytes();
                    if (key.startsWith(HEADS))
                        delete(key.slice(HEADS.length(), key.length()), rows);
                }
            }
            case LITTER ->
                    rows.put(
                            PARTITION.concat(Bytes.utf8("x")).concat(id),
                            Bytes.wrap(new byte[2_000]));
        }
        return Bytes.EMPTY;
    }

    private static Bytes write(Bytes id, ProgramRows rows) {
        Bytes count =
                Bytes.ofLong(rows.value(HEADS.concat(id)).map(old -> old.longAt(0)).orElse(0L) + 1);
        rows.put(HEADS.concat(id), count);
        for (int i = 0; i < PARTS; i++)
            rows.put(PART_ROWS.concat(id).concat(Bytes.ofLong(i)), PART);
        return count;
    }

    private static void delete(Bytes id, ProgramRows rows) {
        rows.delete(HEADS.concat(id));
        Bytes parts = PART_ROWS.concat(id);
        rows.scanBackward(
                below(parts),
                row -> {
                    rows.delete(row.key());
                    return true;
                });
    }

    private static long check(ProgramRows rows) {
        rows.spend(ProgramBudget.COMMAND.steps());
        long objects = rows.count(below(HEADS));
        rows.scan(
                below(HEADS),
                head -> {
                    Bytes id = head.key().slice(HEADS.length(), head.key().length());
                    if (rows.count(below(PART_ROWS.concat(id))) != PARTS)
                        throw new IllegalStateException(id + " lacks a part");
                    return true;
                });
        if (rows.count(below(PART_ROWS)) != objects * PARTS)
            throw new IllegalStateException("a part has no head");
        return objects;
    }

    private static KeyRange below(Bytes prefix) {
        return new KeyRange(prefix, prefix.prefixEnd());
    }
}
