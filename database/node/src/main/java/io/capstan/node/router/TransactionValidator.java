package io.capstan.node.router;

import io.capstan.core.catalog.TransactionalTables;
import io.capstan.core.format.Feature;
import io.capstan.core.id.ShardId;
import io.capstan.core.id.TableId;
import io.capstan.core.request.CommitRequest;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.NodeOperation;
import io.capstan.core.request.Refusal;
import io.capstan.core.request.Request;
import io.capstan.core.request.TransactionCommand;
import io.capstan.core.request.TransactionQuery;
import io.capstan.core.transaction.CommitProtocol;
import io.capstan.core.transaction.CommitShortcuts;
import io.capstan.core.transaction.RowsToRead;
import io.capstan.node.catalog.Catalog;
import java.util.Optional;

/// Checks that the cluster and the tables of a client's request can take part in transactions.
public final class TransactionValidator {
    private TransactionValidator() {}

    static Optional<Refusal> refusal(Request request, Catalog catalog) {
        Optional<Refusal> tooEarly = catalog.versionRefusal(Feature.TRANSACTIONS, "a transaction");
        if (tooEarly.isPresent()) return tooEarly;
        if (changesLocks(request.operation())) {
            tooEarly = catalog.versionRefusal(Feature.LOCK_HANDOVER, "this change of locks");
            if (tooEarly.isPresent()) return tooEarly;
        }
        if (request.operation() instanceof TransactionQuery.WeakenLocks) {
            tooEarly = catalog.versionRefusal(Feature.WEAKENED_LOCKS, "weakening a lock");
            if (tooEarly.isPresent()) return tooEarly;
        }
        if (request.operation() instanceof TransactionCommand.Abort abort
                && !abort.reason().fields().isEmpty()) {
            tooEarly = catalog.versionRefusal(Feature.TAGGED_FIELDS, "this reason for an abort");
            if (tooEarly.isPresent()) return tooEarly;
        }
        if (stages(request.operation())) {
            tooEarly = catalog.versionRefusal(Feature.STAGED_WRITES, "a staged transaction");
            if (tooEarly.isPresent()) return tooEarly;
        }
        if (request.operation() instanceof TransactionQuery.Read read
                && read.target() instanceof RowsToRead.Part part) {
            tooEarly =
                    part.partners().isEmpty()
                            ? catalog.versionRefusal(
                                    Feature.ROW_PROGRAMS, "a scan on reader threads")
                            : catalog.versionRefusal(Feature.SHARD_JOINS, "a join at the shards");
            if (tooEarly.isPresent()) return tooEarly;
        }
        if (!(request.operation() instanceof CommitRequest commit))
            return tableRefusal(request.table(), catalog);
        if (commit.protocol() == CommitProtocol.THREE_PHASE) {
            tooEarly = catalog.versionRefusal(Feature.THREE_PHASE_COMMIT, "commit=3pc");
            if (tooEarly.isPresent()) return tooEarly;
        }
        if (!commit.shortcuts().equals(CommitShortcuts.NONE)) {
            tooEarly = shortcutRefusal(commit, catalog);
            if (tooEarly.isPresent()) return tooEarly;
        }
        if (commit.clearsUntil().isPresent()) {
            tooEarly = catalog.versionRefusal(Feature.CLEARED_RANGES, "clearing a range of rows");
            if (tooEarly.isPresent()) return tooEarly;
        }
        for (CommitRequest.TablePart part : commit.tables()) {
            Optional<Refusal> refusal = tableRefusal(part.table(), catalog);
            if (refusal.isPresent()) return refusal;
        }
        return Optional.empty();
    }

    /// A client takes a shortcut only after it has seen the version, so this catalog is behind.
    private static Optional<Refusal> shortcutRefusal(CommitRequest commit, Catalog catalog) {
        if (commit.shortcuts().byVotes() ? !commit.canCommitByVotes() : !commit.isWhole())
            return Optional.of(
                    new Refusal(
                            ErrorCode.MALFORMED, "this commit cannot take " + commit.shortcuts()));
        return catalog.versionRefusal(Feature.COMMIT_SHORTCUTS, "this commit")
                .map(why -> new Refusal(ErrorCode.NOT_READY, why.message()));
    }

    private static boolean changesLocks(NodeOperation operation) {
        return operation instanceof TransactionQuery.UnlockKeys
                || operation instanceof TransactionQuery.PassQueue
                || operation instanceof TransactionQuery.HandOverLocks;
    }

    private static boolean stages(NodeOperation operation) {
        return (operation instanceof CommitRequest commit && commit.staging().isPresent())
                || (operation instanceof TransactionQuery.Read read && read.staged().isPresent());
    }

    private static Optional<Refusal> tableRefusal(TableId id, Catalog catalog) {
        return new CopyGate(catalog)
                .replaced(id)
                .or(() -> catalog.table(id).flatMap(TransactionalTables::refusal));
    }

    /// The refusal of a replica of the system table or of a table without isolation.
    public static Refusal notTransactional(ShardId shard) {
        return new Refusal(
                ErrorCode.NOT_TRANSACTIONAL,
                "shard "
                        + shard
                        + " cannot take part in a transaction; use a table with replication=raft");
    }
}
