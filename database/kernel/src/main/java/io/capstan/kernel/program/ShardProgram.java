package io.capstan.kernel.program;

import io.capstan.core.Bytes;
import io.capstan.core.Internal;
import java.util.function.Predicate;

/// Code that every replica of a shard runs when it applies a command, or that one replica runs for
/// a query. All its writes take effect together; if it throws, none does.
///
/// Rules for its author
/// 1. Output and writes depend only on the arguments and on [ProgramRows]. It keeps no state, and
///    many threads run it at once.
/// 2. Arguments come from clients. It bounds its recursion, and [pays][ProgramRows#spend] for loops
///    that touch no row.
/// 3. It lets the exceptions of [ProgramRows] pass.
/// 4. Any change of its behaviour needs a new kind or a new form of arguments, and a cluster
///    version for that. Otherwise replicas diverge during an upgrade, or when they replay their
///    log.
@Internal
@FunctionalInterface
public interface ShardProgram {
    /// Returns the output. An expected failure, such as a condition that is false, is an output
    /// too.
    Bytes run(Bytes arguments, ProgramRows rows);

    /// Whether a call may name keys beyond the end of its shard. [ProgramRows#keys] then ends with
    /// the shard. Otherwise such a call is refused.
    default boolean runsOnFirstShard() {
        return false;
    }

    /// Whether a command with these arguments frees space, so that a full disk accepts it. It may
    /// also write a few small rows. Only the leader asks, so the answer is no part of rule 4.
    default boolean freesSpace(Bytes arguments) {
        return false;
    }

    /// Whether a command with these arguments only keeps what a client holds, such as a lease.
    /// Admission then never delays or sheds it.
    default boolean isEssential(Bytes arguments) {
        return false;
    }

    /// Whether the call has no [ProgramBudget], because it keeps to limits among its arguments. It
    /// runs beside the event loop, and its caller gets an [OutputPart].
    default boolean isLong(Bytes arguments) {
        return false;
    }

    /// For how many requests of clients a rate limit charges the call.
    default int requests(Bytes arguments) {
        return 1;
    }

    /// This program, with `test` as its [#freesSpace].
    default ShardProgram freeingSpaceIf(Predicate<Bytes> test) {
        ShardProgram program = this;
        return new ShardProgram() {
            @Override
            public Bytes run(Bytes arguments, ProgramRows rows) {
                return program.run(arguments, rows);
            }

            @Override
            public boolean runsOnFirstShard() {
                return program.runsOnFirstShard();
            }

            @Override
            public boolean isEssential(Bytes arguments) {
                return program.isEssential(arguments);
            }

            @Override
            public boolean isLong(Bytes arguments) {
                return program.isLong(arguments);
            }

            @Override
            public int requests(Bytes arguments) {
                return program.requests(arguments);
            }

            @Override
            public boolean freesSpace(Bytes arguments) {
                return test.test(arguments);
            }
        };
    }
}
