package io.capstan.kernel.program;

import io.capstan.core.Bytes;
import io.capstan.core.Internal;
import io.capstan.core.Invariant;
import io.capstan.core.catalog.TableEntry;
import io.capstan.core.format.Feature;
import io.capstan.core.gateway.GatewayTraits;
import io.capstan.core.gateway.Gateways;
import io.capstan.core.request.Command;
import io.capstan.core.request.FreeingPuts;
import io.capstan.core.request.ProgramCall;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiFunction;

/// The programs that a node knows, by kind. All nodes of a cluster know the same ones.
///
/// Kinds are stored in logs and never reused: 1 to 15 are built in, each gateway has sixteen, and
/// those from 1,000 belong to tests.
@Internal
public final class ShardPrograms {
    public static final ShardPrograms BUILT_IN =
            new ShardPrograms(new TreeMap<>(), new TreeMap<>(), WorkLimits.FULL)
                    .with(RangePrograms.DELETE, RangePrograms.DELETION)
                    .with(RangePrograms.COUNT, RangePrograms.COUNTING)
                    .with(OutputPart.FETCH, (_, _) -> Bytes.EMPTY)
                    .with(RangePrograms.SIZE, (_, _) -> Bytes.EMPTY);

    private final SortedMap<Integer, ShardProgram> byKind;
    private final SortedMap<String, RowEviction> evictions;
    private final WorkLimits limits;

    private ShardPrograms(
            SortedMap<Integer, ShardProgram> byKind,
            SortedMap<String, RowEviction> evictions,
            WorkLimits limits) {
        this.evictions = evictions;
        this.byKind = byKind;
        this.limits = limits;
    }

    /// What the cluster's version must allow, so that all nodes have the program of this kind.
    public static Feature featureOf(int kind) {
        if (kind == OutputPart.FETCH || kind == RangePrograms.SIZE) return Feature.LONG_PROGRAMS;
        return Gateways.ofProgram(kind).map(GatewayTraits::feature).orElse(Feature.SHARD_PROGRAMS);
    }

    public ShardPrograms limitedTo(WorkLimits other) {
        return new ShardPrograms(byKind, evictions, other);
    }

    public WorkLimits limits() {
        return limits;
    }

    public ShardPrograms with(int kind, ShardProgram program) {
        Invariant.check(find(kind).isEmpty(), "two programs have the kind %s", kind);
        SortedMap<Integer, ShardProgram> all = new TreeMap<>(byKind);
        all.put(kind, program);
        return new ShardPrograms(all, evictions, limits);
    }

    /// With the eviction of this [gateway's][TableEntry#gateway] memory tables.
    public ShardPrograms withEviction(String gateway, RowEviction eviction) {
        SortedMap<String, RowEviction> all = new TreeMap<>(evictions);
        all.put(gateway, eviction);
        return new ShardPrograms(byKind, all, limits);
    }

    /// Empty if each row of the table may be evicted alone.
    public Optional<RowEviction> evictionOf(TableEntry table) {
        return table.gateway().map(evictions::get);
    }

    public Optional<ShardProgram> find(int kind) {
        return kind == Deadline.FIRE
                ? Optional.of((key, rows) -> Deadline.fire(key, rows, this))
                : Optional.ofNullable(byKind.get(kind));
    }

    /// Whether a full disk accepts the command, because it only deletes and has [FreeingPuts], or
    /// runs a deadline or a program that [frees space][ShardProgram#freesSpace].
    public boolean freesSpace(Command command) {
        if (!(command instanceof Command.Program program)) return FreeingPuts.freeSpace(command);
        ProgramCall call = program.call();
        ShardProgram known = byKind.get(call.kind());
        try {
            return known == null
                    ? call.kind() == Deadline.FIRE
                    : known.freesSpace(call.arguments());
        } catch (RuntimeException malformedArguments) {
            return false;
        }
    }

    /// See [ShardProgram#isEssential].
    public boolean isEssential(ProgramCall call) {
        return ask(call, ShardProgram::isEssential, false);
    }

    /// See [ShardProgram#isLong].
    public boolean isLong(ProgramCall call) {
        return ask(call, ShardProgram::isLong, false);
    }

    /// See [ShardProgram#requests].
    public int requests(ProgramCall call) {
        return Math.max(1, ask(call, ShardProgram::requests, 1));
    }

    /// What the call may use, if others have `usual`.
    public ProgramBudget budgetOf(ProgramCall call, ProgramBudget usual) {
        ProgramBudget scaled = limits.scaled(usual);
        return isLong(call) ? scaled.lifted() : scaled;
    }

    private <T> T ask(ProgramCall call, BiFunction<ShardProgram, Bytes, T> question, T otherwise) {
        ShardProgram known = byKind.get(call.kind());
        try {
            return known == null ? otherwise : question.apply(known, call.arguments());
        } catch (RuntimeException malformedArguments) {
            return otherwise;
        }
    }
}
