package io.capstan.core.request;

import io.capstan.core.Bytes;
import io.capstan.core.Internal;
import io.capstan.core.time.Dot;
import io.capstan.core.time.DotSet;
import io.capstan.core.time.HybridTime;
import io.capstan.core.version.VersionedRow;
import java.util.ArrayList;
import java.util.List;

/// A change of a shard's state, as it is stored in the log. All keys belong to one shard.
public sealed interface Command extends Operation
        permits Command.ConditionalWrite,
                Command.EvaluatedWrite,
                Command.Merge,
                Command.Program,
                TransactionCommand {
    /// The most mutations and conditions together in one command; more are refused with `CAP-1404`.
    int MAX_PARTS = 1024;

    RequestTag tag();

    /// The protocol must give the command a later timestamp than this one.
    default HybridTime after() {
        return HybridTime.ZERO;
    }

    /// The puts and deletes that the command carries.
    default List<Mutation> writes() {
        return switch (this) {
            case ConditionalWrite write -> write.mutations();
            case EvaluatedWrite write -> write.mutations();
            case TransactionCommand step -> step.rows().writes();
            case Merge unused -> List.of();
            case Program unused -> List.of();
        };
    }

    /// The keys that the command names, in their order; a key may occur twice.
    default List<Bytes> keys() {
        List<Bytes> keys = new ArrayList<>();
        switch (this) {
            case ConditionalWrite operation -> {
                operation.conditions().forEach(condition -> keys.add(condition.key()));
                operation.mutations().forEach(mutation -> keys.add(mutation.key()));
            }
            case EvaluatedWrite effects ->
                    effects.mutations().forEach(each -> keys.add(each.key()));
            case Merge merge -> merge.rows().forEach(row -> keys.add(row.key()));
            case Program unused -> {}
            case TransactionCommand step -> {
                step.rows().keyReads().forEach(read -> keys.add(read.key()));
                step.writes().forEach(write -> keys.add(write.key()));
            }
        }
        return keys;
    }

    /// Whether the command only deletes. Such a command frees space, so a full disk accepts it. For
    /// a program, `ShardPrograms.freesSpace` decides that.
    default boolean onlyDeletes() {
        return switch (this) {
            case ConditionalWrite operation -> onlyDeletes(operation.mutations());
            case EvaluatedWrite effects -> onlyDeletes(effects.mutations());
            case Program unused -> false;
            // A transaction that is prepared must be able to end.
            case TransactionCommand step -> step.writes().isEmpty() || onlyDeletes(step.writes());
            case Merge merge ->
                    !merge.rows().isEmpty()
                            && merge.rows().stream()
                                    .flatMap(row -> row.versions().stream())
                                    .allMatch(version -> version.value().isEmpty());
        };
    }

    private static boolean onlyDeletes(List<Mutation> mutations) {
        return !mutations.isEmpty()
                && mutations.stream().allMatch(Mutation.Delete.class::isInstance);
    }

    /// A write whose conditions are evaluated when it is applied. If all conditions hold, all
    /// mutations take effect at once, in order; otherwise none does.
    record ConditionalWrite(RequestTag tag, List<Condition> conditions, List<Mutation> mutations)
            implements Command {
        public ConditionalWrite {
            conditions = List.copyOf(conditions);
            mutations = List.copyOf(mutations);
        }
    }

    /// A write that the leader has already evaluated. It takes effect unconditionally.
    record EvaluatedWrite(RequestTag tag, List<Mutation> mutations) implements Command {
        public EvaluatedWrite {
            mutations = mutations instanceof PackedPuts ? mutations : List.copyOf(mutations);
        }
    }

    /// Runs a shard program when it is applied. Its rows are not known before, so it has no [#keys]
    /// and no [#writes], and a session does not order it with other writes.
    @Internal
    record Program(RequestTag tag, ProgramCall call) implements Command {}

    /// Versions to merge into their rows, in leaderless tables. Only coordinators create this
    /// command; clients never send it.
    ///
    /// `mutations`: the mutations whose rows are all here, or replaced by something newer; a
    /// replica that merges this command holds them. `coveredMutations`: further mutations that the
    /// replica holds from now on, because it has already received all their rows one by one.
    record Merge(
            RequestTag tag, List<Dot> mutations, List<VersionedRow> rows, DotSet coveredMutations)
            implements Command {
        /// The most bytes of rows, by weight, in one mutation, so that it fits into a frame.
        public static final int MAX_BYTES = 6 << 20;

        public Merge {
            mutations = List.copyOf(mutations);
            rows = List.copyOf(rows);
            coveredMutations = coveredMutations.copy();
        }

        /// A merge without `coveredMutations`.
        public Merge(RequestTag tag, List<Dot> whole, List<VersionedRow> rows) {
            this(tag, whole, rows, new DotSet());
        }
    }
}
