package io.capstan.node.router;

import io.capstan.core.Bytes;
import io.capstan.core.catalog.TableCopy;
import io.capstan.core.catalog.TableFence;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.id.TableId;
import io.capstan.core.request.AdminOperation;
import io.capstan.core.request.Command;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.NodeOperation;
import io.capstan.core.request.ProgramCall;
import io.capstan.core.request.Query;
import io.capstan.core.request.Refusal;
import io.capstan.core.request.Request;
import io.capstan.core.request.RequestTag;
import io.capstan.core.request.TransactionCommand;
import io.capstan.core.request.TransactionQuery;
import io.capstan.core.shard.Partitioning;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.core.time.HybridTime;
import io.capstan.core.transaction.RowsToRead;
import io.capstan.node.catalog.Catalog;
import io.capstan.storage.shard.ShardStore;
import java.util.List;
import java.util.Optional;

/// Decides about the requests for the two tables of an online copy. The router asks before every
/// attempt, and a replica's node again, because either may have the newer catalog.
///
/// | stage | source | target |
/// | --- | --- | --- |
/// | copying | serves | only the copy writes |
/// | fenced | rows wait; transactions that are prepared still end, and feeds go on | the same |
/// | switched | refuses everything | serves, but not the time before it was complete |
///
/// It also applies a [TableFence].
public record CopyGate(Catalog catalog) {

    /// With a read of no rows, a feed proves its time.
    private static final RowsToRead NO_ROWS = new RowsToRead.Recheck(List.of(), List.of());

    /// Why the router must not send the request. `CAP-1104` means that this will soon change.
    public Optional<Refusal> refusal(Request request) {
        if (catalog.copies().isEmpty()) return Optional.empty();
        TableId table =
                catalog.shard(request.shard()).map(ShardDescriptor::table).orElse(request.table());
        return ofSource(table, request.operation())
                .or(() -> catalog.copies().into(table).flatMap(copy -> ofTarget(copy, request)));
    }

    /// The refusal for a table that a copy has replaced.
    public Optional<Refusal> replaced(TableId table) {
        return catalog.copies()
                .from(table)
                .filter(copy -> copy.stage() == TableCopy.Stage.SWITCHED)
                .map(TableCopy::replacedRefusal);
    }

    /// Why the replica with this state must not get the request.
    public Optional<Refusal> refusalAtReplica(ShardStore replica, Request request) {
        TableId table = replica.descriptor().table();
        Optional<Refusal> fenced = ofSource(table, request.operation());
        // The router then fetches the catalog, and gives the real reason.
        if (fenced.isPresent())
            return Optional.of(new Refusal(ErrorCode.SHARD_MOVED, fenced.get().message()));
        if (replica.mergesConcurrentWrites() || !isWeakRead(request)) return Optional.empty();
        // The copy wrote old values under new stamps, so a closed time proves nothing about them.
        return catalog.copies()
                .into(table)
                .filter(copy ->
                        copy.isRunning() || copy.completeAt().isAfter(replica.appliedStamp()))
                .map(copy ->
                        new Refusal(
                                ErrorCode.LEVEL_UNPROVEN,
                                "a replica of table '"
                                        + copy.target().name()
                                        + "' does not have all copied rows yet; retry"));
    }

    private static boolean isWeakRead(Request request) {
        return (request.operation() instanceof Query.Get
                        || request.operation() instanceof Query.Program
                        || request.operation() instanceof Query.Scan)
                && !(request.level() instanceof Consistency.Linearizable);
    }

    /// Whether a fence stops the operation.
    public static boolean usesRows(NodeOperation operation) {
        return operation instanceof Query.Get
                || ProgramCall.of(operation) != null
                || operation instanceof Query.Scan
                || operation instanceof Query.Slice
                || operation instanceof TransactionCommand.Stage
                || (operation instanceof TransactionQuery.Read read
                        && !read.target().equals(NO_ROWS))
                || operation instanceof TransactionCommand.Commit
                || (operation instanceof Command command && !command.keys().isEmpty())
                || operation instanceof TransactionCommand.Prepare;
    }

    private Optional<Refusal> ofSource(TableId table, NodeOperation operation) {
        return replaced(table)
                .or(() -> ofFence(table, operation))
                .or(() ->
                        catalog.copies()
                                .from(table)
                                .filter(copy ->
                                        copy.stage() == TableCopy.Stage.FENCED
                                                && usesRows(operation))
                                .map(copy -> switching(copy, operation)));
    }

    private Optional<Refusal> ofFence(TableId table, NodeOperation operation) {
        TableFence.Stage stage = catalog.copies().fenceOf(table);
        if (!stage.includes(
                        operation instanceof Query
                                ? TableFence.Stage.CLOSED
                                : TableFence.Stage.NO_WRITES)
                || !usesRows(operation)) return Optional.empty();
        return stage == TableFence.Stage.REPLACED || catalog.table(table).isEmpty()
                ? Refusal.refused(
                        ErrorCode.UNKNOWN_TABLE,
                        "ALTER TABLE has given the table another policy; run the transaction again")
                : Refusal.refused(
                        ErrorCode.SHARD_MOVED,
                        "ALTER TABLE is switching the table to another policy; retry");
    }

    private static Optional<Refusal> ofTarget(TableCopy copy, Request request) {
        NodeOperation operation = request.operation();
        if (copy.isRunning())
            // A client that knows this id may have read a newer catalog than this node.
            return (request.origin().isClient()
                                    && !(operation instanceof Query.Digest)
                                    && !(operation instanceof AdminOperation))
                            || (operation.isTransactional() && usesRows(operation))
                    ? Optional.of(switching(copy, operation))
                    : Optional.empty();
        if (operation instanceof TransactionQuery.Read read
                && copy.completeAt().isAfter(read.time().time()))
            return Refusal.refused(
                    ErrorCode.TRANSACTION_CONFLICT,
                    "table '"
                            + copy.target().name()
                            + "' was replaced by a copy after the time of this read; run the transaction again");
        if (operation instanceof Query.Scan scan && isOfOtherOrder(copy, scan.after()))
            return Refusal.refused(
                    ErrorCode.MALFORMED,
                    "the partitioning of table '"
                            + copy.target().name()
                            + "' has changed since this scan began; begin it again");
        return Optional.empty();
    }

    /// A continuation is a routing key, which in a hash table begins with the hash of the rest.
    private static boolean isOfOtherOrder(TableCopy copy, Bytes after) {
        if (after.isEmpty()) return false;
        boolean hasHash =
                after.length() > Long.BYTES
                        && Partitioning.HASH.routingKey(Partitioning.HASH.key(after)).equals(after);
        Partitioning before = copy.source().policy().partitioning();
        return before != copy.target().policy().partitioning()
                && hasHash == (before == Partitioning.HASH);
    }

    /// The step of a commit must not wait: the switch waits for the parts that it has prepared.
    private static Refusal switching(TableCopy copy, NodeOperation operation) {
        return new Refusal(
                operation instanceof TransactionCommand
                        ? ErrorCode.COMMIT_INTERRUPTED
                        : ErrorCode.SHARD_MOVED,
                "table '"
                        + copy.source().name()
                        + "' is switching to its copy (job "
                        + copy.job()
                        + "); retry");
    }

    /// A client chooses the time of a leaderless write, and its clock may lag behind the copy's
    /// writes. Every attempt of the request is moved to the same later time.
    Request afterCopiedRows(Request request, TableId table) {
        if (catalog.copies().isEmpty()
                || !(request.operation() instanceof Command.ConditionalWrite write)) return request;
        RequestTag tag = write.tag();
        HybridTime complete =
                catalog.copies().into(table).map(TableCopy::completeAt).orElse(HybridTime.ZERO);
        if (tag.startTime().equals(HybridTime.ZERO) || tag.startTime().isAfter(complete))
            return request;
        var later =
                new RequestTag(
                        tag.id(),
                        tag.lowestAwaited(),
                        complete.next(),
                        tag.startTimeConfirmed(),
                        tag.expiry());
        return request.withOperation(
                new Command.ConditionalWrite(later, write.conditions(), write.mutations()));
    }
}
