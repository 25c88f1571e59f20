package io.capstan.kafka.program;

import io.capstan.core.Bytes;
import io.capstan.core.request.ProgramCall;
import io.capstan.core.shard.KeyRange;
import io.capstan.core.wire.Codec;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/// One call of the [StepProgram]: steps of one mode, each for the slot with its prefix.
public record StepCall(List<Addressed> steps) {
    public static final int PROGRAM = 96;

    static final int FORMAT = 1;

    public record Addressed(Bytes prefix, Step<?> step) {}

    /// `position` is that of the step in the call. Only [Code#NONE] has a result.
    public record Answer(int position, Code code, Optional<Object> result) {}

    public static Step.Mode modeOf(Step<?> step) {
        return StepType.of(step.getClass()).mode();
    }

    public ProgramCall call() {
        var out =
                new WireWriter(
                        64
                                + steps.stream().mapToInt(each -> 64 + each.step.bytes()).sum()
                                        * (mode().writes() ? 1 : 0));
        RecordCodecs.of(Step.Mode.class).write(mode(), out.u8(FORMAT));
        out.varint(steps.size());
        for (Addressed each : steps) {
            StepType type = StepType.of(each.step.getClass());
            type.step().write(each.step, out.raw(each.prefix).u8(type.number()));
        }
        List<Bytes> prefixes = steps.stream().map(Addressed::prefix).toList();
        return new ProgramCall(
                PROGRAM,
                new KeyRange(Collections.min(prefixes), Collections.max(prefixes).prefixEnd()),
                out.take());
    }

    public Step.Mode mode() {
        return modeOf(steps.getFirst().step);
    }

    /// A step without an answer has not run: its slot is in another shard, the call had done
    /// enough, or it still waits.
    public List<Answer> answersIn(Bytes output) {
        List<Answer> answers = new ArrayList<>();
        for (var in = new WireReader(output); in.remaining() > 0; ) {
            int position = in.varintAsInt();
            Code code = RecordCodecs.of(Code.class).read(in);
            Codec<Object> result = StepType.of(steps.get(position).step.getClass()).result();
            answers.add(
                    new Answer(
                            position,
                            code,
                            code == Code.NONE ? Optional.of(result.read(in)) : Optional.empty()));
        }
        return answers;
    }
}
