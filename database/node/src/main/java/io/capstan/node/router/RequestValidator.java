package io.capstan.node.router;

import io.capstan.core.catalog.DeletionGrace;
import io.capstan.core.catalog.GatewayAddresses;
import io.capstan.core.catalog.StandingJob;
import io.capstan.core.catalog.TableEntry;
import io.capstan.core.catalog.TableFence;
import io.capstan.core.catalog.VersionHold;
import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.consistency.Trait;
import io.capstan.core.feed.FeedRules;
import io.capstan.core.format.Feature;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.ShardId;
import io.capstan.core.id.TableId;
import io.capstan.core.policy.LevelCheck;
import io.capstan.core.quorum.ReplicaCount;
import io.capstan.core.request.AdminOperation;
import io.capstan.core.request.AdminOperation.MemberChange;
import io.capstan.core.request.Command;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.FeedPoll;
import io.capstan.core.request.FreeingPuts;
import io.capstan.core.request.Mutation;
import io.capstan.core.request.PackedPuts;
import io.capstan.core.request.ProgramCall;
import io.capstan.core.request.Query;
import io.capstan.core.request.Refusal;
import io.capstan.core.request.Request;
import io.capstan.core.request.RequestLimits;
import io.capstan.core.shard.Member;
import io.capstan.core.time.HybridTime;
import io.capstan.core.version.ConflictRule;
import io.capstan.kernel.cell.CellKeys;
import io.capstan.node.catalog.Catalog;
import io.capstan.node.catalog.LostHistory;
import java.util.List;
import java.util.Optional;

/// Checks a client's request before it is routed. Refuses what is too large, what only nodes may
/// write, and what the table cannot answer at the requested level. Never weakens a request.
public final class RequestValidator {
    public static final Refusal NO_CELLS =
            new Refusal(
                    ErrorCode.MALFORMED,
                    "a slice reads a partition of a table with conflict=cells; name one, or scan");

    private RequestValidator() {}

    public static boolean isOfCells(Query.Slice slice, TablePolicy policy) {
        return CellKeys.isKey(slice.head())
                && CellKeys.isHead(slice.head())
                && policy.quorum().filter(its -> its.conflict() == ConflictRule.CELLS).isPresent();
    }

    /// Why the request is refused; empty if it is valid, or if this node does not know the table
    /// yet (the router then finds it out).
    public static Optional<Refusal> refusal(Request request, Catalog catalog) {
        Optional<Refusal> tooLarge = RequestLimits.refusal(request.operation());
        if (tooLarge.isPresent()) return tooLarge;
        if (request.operation().isTransactional()) {
            Optional<Refusal> unsupported = TransactionValidator.refusal(request, catalog);
            if (unsupported.isPresent()) return unsupported;
        }
        if (request.operation() instanceof Command command
                && writesSystemTable(request)
                && !changesHolds(request, command)
                && !(TableFence.isChange(command)
                        && catalog.wantedVersion() >= Feature.TABLE_FENCES.since())
                && !(StandingJob.isChange(command)
                        && catalog.wantedVersion() >= Feature.STANDING_JOBS.since())
                && !(DeletionGrace.isChange(command)
                        && catalog.clusterVersion() >= Feature.DELETION_GRACE.since())
                && !(GatewayAddresses.isChange(command)
                        && catalog.clusterVersion() >= Feature.GATEWAYS.since()))
            return Refusal.refused(
                    ErrorCode.SYSTEM_TABLE,
                    "clients cannot write the system table; use commands such as capstan"
                            + " table create, or write to another table");
        if (request.operation() instanceof Command command && hasExpiringPut(command)) {
            Optional<Refusal> tooEarly =
                    catalog.versionRefusal(Feature.ROW_EXPIRY, "a row's own expiry");
            if (tooEarly.isPresent()) return tooEarly;
        }
        ProgramCall call = ProgramCall.of(request.operation());
        if (call != null) {
            Optional<Refusal> tooEarly =
                    ProgramValidator.versionRefusal(call, request.table(), catalog);
            if (tooEarly.isPresent()) return tooEarly;
        }
        if (request.operation() instanceof Query.Slice) {
            Optional<Refusal> tooEarly = catalog.versionRefusal(Feature.CELLS, "a slice");
            if (tooEarly.isPresent()) return tooEarly;
        }
        if (request.operation() instanceof FeedPoll poll)
            return pollRefusal(request, poll, catalog);
        Optional<Refusal> miscounted =
                catalog.table(request.table())
                        .flatMap(table -> replicaCountRefusal(catalog, table, request));
        if (miscounted.isPresent()) return miscounted;
        if (request.replicaCount().isLocal()) {
            Optional<Refusal> tooEarly = catalog.versionRefusal(Feature.REGIONS, "local_majority");
            if (tooEarly.isPresent()) return tooEarly;
        }
        if (request.operation() instanceof Command.ConditionalWrite operation)
            return catalog.table(request.table())
                    .flatMap(table -> contextRefusal(catalog, table, operation));
        if (request.operation()
                instanceof AdminOperation.ChangeMembers(long _, List<MemberChange> changes))
            return removedNodeRefusal(changes, catalog);
        boolean atALevel =
                request.operation() instanceof Query
                        && !(request.operation() instanceof Query.Digest);
        if (!atALevel) return Optional.empty();
        if (SessionPositions.isSessionRead(request)) {
            Optional<Refusal> lost =
                    new LostHistory(catalog).refusal(request.table(), request.token());
            if (lost.isPresent()) return lost;
        }
        return catalog.table(request.table())
                .flatMap(table -> levelRefusal(table, request, catalog));
    }

    private static Optional<Refusal> pollRefusal(Request request, FeedPoll poll, Catalog catalog) {
        if (!request.shard().isNone())
            return Refusal.refused(
                    ErrorCode.MALFORMED, "a poll of a feed names no shard; leave it out");
        return catalog.versionRefusal(Feature.FEEDS, "a feed")
                .or(() ->
                        catalog.table(request.table())
                                .flatMap(table -> FeedRules.refusal(table, poll)));
    }

    private static boolean hasExpiringPut(Command command) {
        if (command.writes() instanceof PackedPuts) return false;
        for (Mutation write : command.writes()) if (write.expires()) return true;
        return false;
    }

    private static boolean changesHolds(Request request, Command command) {
        return request.table().equals(TableId.SYSTEM)
                && request.shard().isNone()
                && VersionHold.isChangeOfHolds(command);
    }

    /// A request that names a shard goes to that shard, whichever table it names.
    private static boolean writesSystemTable(Request request) {
        return request.table().equals(TableId.SYSTEM) || request.shard().equals(ShardId.SYSTEM);
    }

    /// Why the request's expiry is refused; empty if it is valid. The shard keeps the request's
    /// result until its expiry, so the expiry must be bounded.
    public static Optional<Refusal> expiryRefusal(Request request, HybridTime now) {
        long ahead = request.tag().expiry().millis() - now.millis();
        if (ahead <= RequestLimits.MAX_LIFE.toMillis()) return Optional.empty();
        return Refusal.refused(
                ErrorCode.MALFORMED,
                "the request expires in "
                        + ahead
                        + " ms, the limit is "
                        + RequestLimits.MAX_LIFE.toMillis()
                        + " ms; use a shorter deadline");
    }

    /// A replica on a removed node would never be created.
    private static Optional<Refusal> removedNodeRefusal(
            List<MemberChange> changes, Catalog catalog) {
        for (MemberChange change : changes) {
            NodeId node =
                    switch (change) {
                        case MemberChange.AddVoter(Member member) -> member.node();
                        case MemberChange.AddLearner(Member member) -> member.node();
                        case MemberChange.Remove _, MemberChange.RemoveLost _ -> NodeId.NONE;
                    };
            if (catalog.isRemoved(node))
                return Refusal.refused(
                        ErrorCode.UNKNOWN_NODE,
                        "node "
                                + catalog.nameOf(node)
                                + " was removed from the cluster; add the replica on"
                                + " another node");
        }
        return Optional.empty();
    }

    /// A table with a single order of writes always uses a majority, whatever a request says. A
    /// client that asks for all replicas must not believe that it gets them.
    private static Optional<Refusal> replicaCountRefusal(
            Catalog catalog, TableEntry table, Request request) {

        if (request.replicaCount().equals(ReplicaCount.AS_TABLE)
                || catalog.protocol(table).has(Trait.REQUEST_QUORUMS)) return Optional.empty();
        return Refusal.refused(
                ErrorCode.LEVEL_UNAVAILABLE,
                "table "
                        + table.name()
                        + (table.policy().describesProtocol()
                                ? " has replication=" + table.policy().replication()
                                : " always uses a majority")
                        + ", and a request cannot choose the number"
                        + " of replicas; omit it, or use a table with replication=quorum");
    }

    /// A context only matters where a row can have several values. A client that sends one
    /// elsewhere believes that it cannot overwrite unseen values, and that would be wrong.
    private static Optional<Refusal> contextRefusal(
            Catalog catalog, TableEntry table, Command.ConditionalWrite operation) {
        boolean keepsSeveral =
                table.policy().quorum().filter(q -> q.conflict() != ConflictRule.LWW).isPresent();
        if (keepsSeveral
                || operation.mutations().stream()
                        .allMatch(m ->
                                m.context().isEmpty()
                                        || (FreeingPuts.isDeclared(m)
                                                && catalog.protocol(table).has(Trait.ONE_ORDER))))
            return Optional.empty();
        return Refusal.refused(
                ErrorCode.CONTEXT_REFUSED,
                "table "
                        + table.name()
                        + " keeps one value per row, and a write replaces it whatever its"
                        + " context; omit the context, or use a table with"
                        + " conflict=siblings");
    }

    private static Optional<Refusal> levelRefusal(
            TableEntry table, Request request, Catalog catalog) {
        return catalog.guarantees(table.id())
                .flatMap(its -> refusal(its.checkLevel(table.name(), request.level())));
    }

    private static Optional<Refusal> refusal(LevelCheck levelCheck) {
        return switch (levelCheck) {
            case LevelCheck.Allowed _ -> Optional.empty();
            case LevelCheck.BelowFloor(String message) ->
                    Optional.of(new Refusal(ErrorCode.BELOW_FLOOR, message));
            case LevelCheck.Unsupported(String message) ->
                    Optional.of(new Refusal(ErrorCode.LEVEL_UNAVAILABLE, message));
        };
    }
}
