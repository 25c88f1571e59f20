package io.capstan.kernel.program;

import io.capstan.core.Bytes;
import io.capstan.core.Internal;
import io.capstan.core.Invariant;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.Mutation;
import io.capstan.core.request.Refusal;
import io.capstan.core.shard.KeyRange;
import io.capstan.core.time.HybridTime;
import java.util.List;

/// How one run of a program has ended.
@Internal
public sealed interface ProgramRun {
    /// What the run has read, written and returned. A turn ends by it.
    long costBytes();

    /// `writes` has one entry for each changed key, in their order.
    record Returned(Bytes output, List<Mutation> writes, long costBytes) implements ProgramRun {}

    record Failed(boolean isOverBudget, String reason, long costBytes) implements ProgramRun {
        public Refusal refusal(int kind) {
            return new Refusal(
                    isOverBudget ? ErrorCode.TOO_MANY_PARTS : ErrorCode.MALFORMED,
                    "shard program "
                            + kind
                            + " had no effect: "
                            + reason
                            + (isOverBudget
                                    ? "; ask for fewer rows at once"
                                    : "; check its arguments"));
        }
    }

    /// Runs the program. Only the exceptions of `source` pass. A command that overflows the stack
    /// breaks an invariant.
    static ProgramRun of(
            ShardProgram program,
            Bytes arguments,
            RowSource source,
            KeyRange keys,
            HybridTime time,
            ProgramBudget budget) {
        ProgramRows rows = new ProgramRows(source, keys, time, budget);
        ProgramRun own;
        try {
            Bytes output = program.run(arguments, rows);
            own =
                    output.length() <= budget.outputBytes()
                            ? new Returned(
                                    output, rows.writes(), rows.costBytes() + output.length())
                            : new Failed(
                                    true,
                                    "its output has " + output.length() + " bytes",
                                    rows.costBytes());
        } catch (RuntimeException e) {
            own = new Failed(false, "it threw " + e, rows.costBytes());
        } catch (StackOverflowError e) {
            // The room on the stack differs between replicas, so another may have succeeded.
            Invariant.check(!budget.mayWrite(), "the stack overflowed in a shard program");
            own = new Failed(false, "it threw " + e, rows.costBytes());
        }
        return rows.end(own);
    }
}
