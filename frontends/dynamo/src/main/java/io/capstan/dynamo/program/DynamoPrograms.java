package io.capstan.dynamo.program;

import io.capstan.kernel.program.ShardProgram;
import io.capstan.kernel.program.ShardPrograms;

/// The kinds of the gateway's programs. They are stored in logs, and never reused.
public final class DynamoPrograms {
    static final int WRITE = 16;
    static final int READ = 17;
    static final int INSTALL = 18;
    static final int RETIRE = 19;
    static final int FILL = 20;
    static final int NUMBER_PENDING = 21;
    static final int READ_QUEUE = 22;
    static final int APPLY_CHANGES = 23;
    static final int TRIM_QUEUE = 24;
    static final int READ_STREAM = 25;
    static final int EXPIRE = 26;
    static final int NUMBER_SOME_PENDING = 27;
    static final int REMOVE_PATHS = 28;

    private DynamoPrograms() {}

    public static ShardPrograms register(ShardPrograms programs) {
        ShardProgram install = RulePrograms::install;
        return programs.with(WRITE, SlotCall.program(WriteProgram::write, WriteProgram::deletes))
                .with(NUMBER_PENDING, SlotCall.program(WriteProgram::numberPending, _ -> true))
                .with(
                        NUMBER_SOME_PENDING,
                        SlotCall.program((slot, _, _) -> WriteProgram.numberWithinLimit(slot)))
                .with(REMOVE_PATHS, SlotCall.program(WriteProgram::removePaths))
                .with(READ, new ReadProgram())
                .with(INSTALL, install.freeingSpaceIf(_ -> true))
                .with(
                        RETIRE,
                        SlotCall.program((slot, _, _) -> RulePrograms.retire(slot), _ -> true))
                .with(FILL, SlotCall.program(RulePrograms::fill))
                .with(READ_QUEUE, SlotCall.program((slot, _, out) -> QueuePrograms.read(slot, out)))
                .with(
                        APPLY_CHANGES,
                        SlotCall.program(
                                (slot, in, _) -> QueuePrograms.apply(slot, in),
                                QueuePrograms::onlyDeletes))
                .with(
                        TRIM_QUEUE,
                        SlotCall.program((slot, in, _) -> QueuePrograms.trim(slot, in), _ -> true))
                .with(READ_STREAM, SlotCall.program(StreamProgram::read))
                .with(EXPIRE, SlotCall.program((slot, in, _) -> ExpiryProgram.expire(slot, in)));
    }
}
