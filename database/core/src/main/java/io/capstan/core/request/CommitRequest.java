package io.capstan.core.request;

import io.capstan.core.Bytes;
import io.capstan.core.id.ShardId;
import io.capstan.core.id.TableId;
import io.capstan.core.time.HybridTime;
import io.capstan.core.transaction.Attempt;
import io.capstan.core.transaction.CommitProtocol;
import io.capstan.core.transaction.CommitShortcuts;
import io.capstan.core.transaction.Staging;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/// Asks a node to coordinate the commit of a transaction. It may be sent again through any node.
///
/// A large transaction sends several parts, one after the other. All but the last are only
/// prepared. `preparedShards` are the shards of the earlier parts, the deciding shard first.
///
/// The commit timestamp will be after `after`. With `commitWait` the answer waits until that
/// timestamp has passed on every clock.
///
/// With `staging` it is a step of a transaction that is too large to be prepared. Then it commits
/// and aborts nothing, and `preparedShards` are those that have staged parts.
///
/// With `clearsUntil`, a commit whose only write is a deletion may also delete all later rows
/// before that key, as far as they lie in the same shard. It need not, so the client reads what is
/// left.
///
/// With `latestStep`, the transaction relies on a row that expires just afterwards. No later log
/// entry can commit it.
public record CommitRequest(
        Attempt attempt,
        int part,
        boolean isLastPart,
        List<TablePart> tables,
        List<ShardId> preparedShards,
        HybridTime after,
        boolean commitWait,
        CommitProtocol protocol,
        Optional<Staging> staging,
        Optional<Bytes> clearsUntil,
        CommitShortcuts shortcuts,
        Optional<HybridTime> latestStep)
        implements Operation {
    /// The reads and writes in one table.
    public record TablePart(TableId table, ReadWriteSet rows) {}

    public CommitRequest {
        tables = List.copyOf(tables);
        preparedShards = List.copyOf(preparedShards);
    }

    public CommitRequest(
            Attempt attempt,
            int part,
            boolean isLastPart,
            List<TablePart> tables,
            List<ShardId> preparedShards,
            HybridTime after,
            boolean commitWait,
            CommitProtocol protocol) {
        this(
                attempt,
                part,
                isLastPart,
                tables,
                preparedShards,
                after,
                commitWait,
                protocol,
                Optional.empty());
    }

    public CommitRequest(
            Attempt attempt,
            int part,
            boolean isLastPart,
            List<TablePart> tables,
            List<ShardId> preparedShards,
            HybridTime after,
            boolean commitWait,
            CommitProtocol protocol,
            Optional<Staging> staging) {
        this(
                attempt,
                part,
                isLastPart,
                tables,
                preparedShards,
                after,
                commitWait,
                protocol,
                staging,
                Optional.empty(),
                CommitShortcuts.NONE,
                Optional.empty());
    }

    /// A two-phase commit.
    public CommitRequest(
            Attempt attempt,
            int part,
            boolean isLastPart,
            List<TablePart> tables,
            List<ShardId> preparedShards,
            HybridTime after,
            boolean commitWait) {
        this(
                attempt,
                part,
                isLastPart,
                tables,
                preparedShards,
                after,
                commitWait,
                CommitProtocol.TWO_PHASE);
    }

    public CommitRequest with(CommitShortcuts chosen) {
        return new CommitRequest(
                attempt,
                part,
                isLastPart,
                tables,
                preparedShards,
                after,
                commitWait,
                protocol,
                staging,
                clearsUntil,
                chosen,
                latestStep);
    }

    public CommitRequest withTables(List<TablePart> others) {
        return new CommitRequest(
                attempt,
                part,
                isLastPart,
                others,
                preparedShards,
                after,
                commitWait,
                protocol,
                staging,
                clearsUntil,
                shortcuts,
                latestStep);
    }

    /// When the steps that choose the commit timestamp expire.
    public HybridTime stepExpiry(HybridTime ofRequest) {
        return latestStep.filter(ofRequest::isAfter).orElse(ofRequest);
    }

    /// Whether it is the only request of its attempt, which all [CommitShortcuts] need.
    public boolean isWhole() {
        return part == 0
                && isLastPart
                && preparedShards.isEmpty()
                && staging.isEmpty()
                && clearsUntil.isEmpty();
    }

    /// A dropped table takes its votes along, and the other voters could not tell whether they had
    /// committed. So all must be of one table.
    public boolean canCommitByVotes() {
        return isWhole() && protocol == CommitProtocol.TWO_PHASE && tables.size() == 1;
    }

    /// Whether the rows of any table have fields.
    public boolean hasFields() {
        for (TablePart each : tables) if (!each.rows().fields().isEmpty()) return true;
        return false;
    }

    public long bytes() {
        long bytes = 0;
        for (TablePart each : tables) bytes += each.rows().bytes();
        return bytes;
    }

    @Override
    public boolean isTransactional() {
        return true;
    }

    /// Leaves out the default protocol, as in the golden files of earlier releases.
    @Override
    public String toString() {
        return String.format(
                Locale.ROOT,
                "CommitRequest[attempt=%s, part=%d, isLastPart=%s, tables=%s, preparedShards=%s, after=%s, commitWait=%s%s%s]",
                attempt,
                part,
                isLastPart,
                tables,
                preparedShards,
                after,
                commitWait,
                protocol == CommitProtocol.TWO_PHASE ? "" : ", " + protocol,
                staging.map(step -> ", " + step).orElse("")
                        + clearsUntil.map(end -> ", clears until " + end).orElse("")
                        + latestStep.map(time -> ", until " + time).orElse("")
                        + (shortcuts.equals(CommitShortcuts.NONE) ? "" : ", " + shortcuts));
    }
}
