package io.capstan.node.router;

import io.capstan.core.consistency.TableProtocol;
import io.capstan.core.consistency.Trait;
import io.capstan.core.format.Feature;
import io.capstan.core.id.ShardId;
import io.capstan.core.id.TableId;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.ProgramCall;
import io.capstan.core.request.Refusal;
import io.capstan.core.shard.Partitioning;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.kernel.program.ShardPrograms;
import io.capstan.node.catalog.Catalog;
import java.util.Optional;

/// Refuses the calls of shard programs that a cluster or a table cannot run. The replica's node
/// checks them, because a request may name any shard, and nothing can refuse an entry in the log.
public final class ProgramValidator {
    private ProgramValidator() {}

    static Optional<Refusal> versionRefusal(ProgramCall call, TableId table, Catalog catalog) {
        Feature needed = ShardPrograms.featureOf(call.kind());
        return needed.since() <= Feature.MEMORY_PROGRAMS.since()
                        && catalog.table(table)
                                .filter(its -> catalog.protocol(its).has(Trait.IN_MEMORY))
                                .isPresent()
                ? catalog.versionRefusal(
                        Feature.MEMORY_PROGRAMS, "a shard program on a memory table")
                : catalog.versionRefusal(needed, "this shard program");
    }

    public static Optional<Refusal> refusal(
            ProgramCall call, ShardDescriptor shard, TableProtocol protocol, ShardPrograms known) {
        if (known.find(call.kind()).isEmpty())
            return refused(
                    "there is no shard program "
                            + call.kind()
                            + "; check the versions of client and nodes");
        if (!protocol.runsPrograms() || shard.shard().equals(ShardId.SYSTEM))
            return refused(
                    "shard "
                            + shard.shard()
                            + " has no transactions, and so runs no programs; use a table with replication=raft");
        if (shard.partitioning() != Partitioning.RANGE)
            return refused(
                    "the rows of shard "
                            + shard.shard()
                            + " are not ordered by key, and so it runs no programs; use a table with partitioning=prefix or range");
        return Optional.empty();
    }

    private static Optional<Refusal> refused(String message) {
        return Optional.of(new Refusal(ErrorCode.MALFORMED, message));
    }
}
