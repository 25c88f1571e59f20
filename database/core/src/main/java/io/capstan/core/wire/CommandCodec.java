package io.capstan.core.wire;

import io.capstan.core.request.Command;
import io.capstan.core.request.TransactionCommand;

/// Encodes commands, both in requests and as the body of log entries.
///
/// The codec does not check the number of parts. More than [Command#MAX_PARTS] is a user's mistake
/// with its own error code, not malformed data.
public enum CommandCodec implements Codec<Command> {
    INSTANCE;

    private static final int OPERATION = 1;
    private static final int EFFECTS = 2;
    private static final int MERGE = 3;

    /// A merge that also covers mutations received row by row.
    private static final int TAKEN = 4;

    private static final int TRANSACTION = 5;
    private static final int PROGRAM = 6;

    @Override
    public void write(Command value, WireWriter out) {
        switch (value) {
            case TransactionCommand step ->
                    TransactionCommandCodec.INSTANCE.write(step, out.u8(TRANSACTION));
            case Command.ConditionalWrite operation -> {
                out.u8(OPERATION);
                RequestTagCodec.INSTANCE.write(operation.tag(), out);
                ListCodec.write(operation.conditions(), ConditionCodec.INSTANCE, out);
                ListCodec.write(operation.mutations(), MutationCodec.INSTANCE, out);
            }
            case Command.EvaluatedWrite effects -> {
                out.u8(EFFECTS);
                RequestTagCodec.INSTANCE.write(effects.tag(), out);
                PutPacker.write(effects.mutations(), out);
            }
            case Command.Program program -> {
                RequestTagCodec.INSTANCE.write(program.tag(), out.u8(PROGRAM));
                ProgramCallCodec.INSTANCE.write(program.call(), out);
            }
            case Command.Merge merge -> {
                out.u8(merge.coveredMutations().isEmpty() ? MERGE : TAKEN);
                RequestTagCodec.INSTANCE.write(merge.tag(), out);
                ListCodec.write(merge.mutations(), DotCodec.INSTANCE, out);
                ListCodec.write(merge.rows(), VersionedRowCodec.INSTANCE, out);
                if (!merge.coveredMutations().isEmpty())
                    DotSetCodec.INSTANCE.write(merge.coveredMutations(), out);
            }
        }
    }

    @Override
    public Command read(WireReader in) {
        int kind = in.u8();
        return switch (kind) {
            case OPERATION ->
                    new Command.ConditionalWrite(
                            RequestTagCodec.INSTANCE.read(in),
                            ListCodec.read(in, ConditionCodec.INSTANCE),
                            ListCodec.read(in, MutationCodec.INSTANCE));
            case EFFECTS ->
                    new Command.EvaluatedWrite(
                            RequestTagCodec.INSTANCE.read(in), PutPacker.read(in));
            case MERGE ->
                    new Command.Merge(
                            RequestTagCodec.INSTANCE.read(in),
                            ListCodec.read(in, DotCodec.INSTANCE),
                            ListCodec.read(in, VersionedRowCodec.INSTANCE));
            case TAKEN ->
                    new Command.Merge(
                            RequestTagCodec.INSTANCE.read(in),
                            ListCodec.read(in, DotCodec.INSTANCE),
                            ListCodec.read(in, VersionedRowCodec.INSTANCE),
                            DotSetCodec.INSTANCE.read(in));
            case PROGRAM ->
                    new Command.Program(
                            RequestTagCodec.INSTANCE.read(in), ProgramCallCodec.INSTANCE.read(in));
            case TRANSACTION -> TransactionCommandCodec.INSTANCE.read(in);
            default -> throw new MalformedDataException("unknown kind of command: " + kind);
        };
    }
}
