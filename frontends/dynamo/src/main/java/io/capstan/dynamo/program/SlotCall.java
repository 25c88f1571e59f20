package io.capstan.dynamo.program;

import io.capstan.core.Bytes;
import io.capstan.core.request.ProgramCall;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import io.capstan.dynamo.table.WriteRules;
import io.capstan.dynamo.value.ValueCodec;
import io.capstan.kernel.program.Partitions;
import io.capstan.kernel.program.ShardProgram;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;

/// A call of one of the gateway's programs, and how to read its output.
public record SlotCall<T>(ProgramCall call, boolean writes, Function<WireReader, T> reader) {
    private static final int VERSION = 1;

    /// The body of a program that works on the slot of its first key.
    interface Body {
        void run(Slot slot, WireReader arguments, WireWriter output);
    }

    /// Empty if the slot does not belong to the table as the caller knows it; then nothing has
    /// happened.
    public Optional<T> result(Bytes output) {
        return output.isEmpty()
                ? Optional.empty()
                : Optional.of(reader.apply(new WireReader(output.slice(1, output.length()))));
    }

    static WireWriter arguments(WriteRules rules) {
        return new WireWriter().u8(VERSION).i64(rules.incarnation());
    }

    static WireReader opened(Bytes arguments) {
        return ValueCodec.versioned(arguments, VERSION);
    }

    static WireWriter output() {
        return new WireWriter().u8(VERSION);
    }

    static <T> SlotCall<T> command(
            int kind, Bytes keyInSlot, WireWriter arguments, Function<WireReader, T> reader) {
        return new SlotCall<>(
                new ProgramCall(kind, Partitions.around(keyInSlot), arguments.take()),
                true,
                reader);
    }

    static <T> SlotCall<T> query(
            int kind, Bytes keyInSlot, WireWriter arguments, Function<WireReader, T> reader) {
        return new SlotCall<>(
                new ProgramCall(kind, Partitions.around(keyInSlot), arguments.take()),
                false,
                reader);
    }

    static ShardProgram program(Body body) {
        return (arguments, rows) -> {
            WireReader in = opened(arguments);
            Slot slot = Slot.open(rows, Partitions.prefixOf(rows.keys().from()), in.i64());
            if (slot == null) return Bytes.EMPTY;
            WireWriter out = output();
            body.run(slot, in, out);
            return out.take();
        };
    }

    /// A program that a full disk accepts if its arguments pass `freesSpace`.
    static ShardProgram program(Body body, Predicate<WireReader> freesSpace) {
        return program(body)
                .freeingSpaceIf(arguments -> {
                    WireReader in = opened(arguments);
                    long _ = in.i64();
                    return freesSpace.test(in);
                });
    }
}
