package io.capstan.kafka.program;

import io.capstan.core.Bytes;
import io.capstan.core.Invariant;
import io.capstan.core.request.RequestLimits;
import io.capstan.core.wire.MalformedDataException;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import io.capstan.kernel.program.Partitions;
import io.capstan.kernel.program.ProgramRows;
import io.capstan.kernel.program.ShardProgram;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/// The gateway's one shard program. It runs those steps of a [StepCall] whose slots are in its
/// shard, in their order, until it has done enough for one call.
public final class StepProgram implements ShardProgram {
    /// A query that stops here usually stays on the event loop.
    private static final int QUERY_ROWS = 400;

    private static final int QUERY_BYTES = 768 << 10;
    private static final int FEW_BYTES = 256;
    private static final int COMMAND_ROWS = 16_384;
    private static final int COMMAND_BYTES = 4 << 20;

    private final SortedMap<Integer, StepType> types = new TreeMap<>();

    public StepProgram(List<Class<? extends Step<?>>> steps) {
        for (Class<?> step : steps) {
            StepType type = StepType.of(step);
            Invariant.check(
                    types.put(type.number(), type) == null,
                    "two steps have the number %s",
                    type.number());
        }
    }

    @Override
    public Bytes run(Bytes arguments, ProgramRows rows) {
        var in = new WireReader(arguments);
        Step.Mode mode = modeIn(in);
        List<StepCall.Addressed> steps = stepsIn(in);
        // A buffer that grew would copy a page of records several times.
        var out = new WireWriter(mode == Step.Mode.QUERY ? expectedBytes(steps) : FEW_BYTES);
        for (int position = 0; position < steps.size() && !hasDoneEnough(mode, rows); position++) {
            Bytes prefix = steps.get(position).prefix();
            Step<?> step = steps.get(position).step();
            if (!rows.keys().contains(prefix)) continue;
            var slot = new Slot(prefix, rows);
            if (mode == Step.Mode.DEADLINE && slot.isClosed())
                throw new IllegalStateException("a restore has closed the slot");
            try {
                Object result = step.run(slot);
                if (mode != Step.Mode.WAIT || result.equals(true))
                    StepType.of(step.getClass())
                            .result()
                            .write(result, begin(out, position, Code.NONE));
            } catch (Rejection rejection) {
                begin(out, position, rejection.code());
            }
        }
        return out.take();
    }

    private List<StepCall.Addressed> stepsIn(WireReader in) {
        List<StepCall.Addressed> steps = new ArrayList<>();
        for (int left = in.count(); left > 0; left--) {
            Bytes prefix = in.raw(Partitions.PREFIX_BYTES);
            StepType type = types.get(in.u8());
            if (type == null) throw new MalformedDataException("the call has an unknown step");
            steps.add(new StepCall.Addressed(prefix, (Step<?>) type.step().read(in)));
        }
        return steps;
    }

    /// The framing of batches takes up to a sixteenth more, unless they are tiny.
    private static int expectedBytes(List<StepCall.Addressed> steps) {
        int bytes =
                Math.clamp(
                        steps.stream().mapToLong(each -> each.step().bytes()).sum(),
                        0,
                        RequestLimits.MAX_VALUE_BYTES);
        return FEW_BYTES + bytes + bytes / 16;
    }

    private static WireWriter begin(WireWriter out, int position, Code code) {
        RecordCodecs.of(Code.class).write(code, out.varint(position));
        return out;
    }

    private static boolean hasDoneEnough(Step.Mode mode, ProgramRows rows) {
        return mode == Step.Mode.QUERY
                ? rows.hasUsed(QUERY_ROWS, QUERY_BYTES)
                : mode.writes() && rows.hasUsed(COMMAND_ROWS, COMMAND_BYTES);
    }

    private static Step.Mode modeIn(WireReader in) {
        if (in.u8() != StepCall.FORMAT)
            throw new MalformedDataException("the call has an unknown format");
        return RecordCodecs.of(Step.Mode.class).read(in);
    }

    @Override
    public boolean runsOnFirstShard() {
        return true;
    }

    @Override
    public boolean freesSpace(Bytes arguments) {
        return modeIn(new WireReader(arguments)) != Step.Mode.WRITE;
    }

    @Override
    public boolean isEssential(Bytes arguments) {
        return modeIn(new WireReader(arguments)) == Step.Mode.ESSENTIAL;
    }

    @Override
    public int requests(Bytes arguments) {
        var in = new WireReader(arguments);
        return modeIn(in).writes() ? in.count() : 1;
    }
}
