package io.capstan.node.control;

import io.capstan.core.catalog.TableEntry;
import io.capstan.core.consistency.Trait;
import io.capstan.core.format.Feature;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.RequestId;
import io.capstan.core.id.ShardId;
import io.capstan.core.id.TableId;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Refusal;
import io.capstan.core.request.Request;
import io.capstan.core.request.Result;
import io.capstan.core.request.TransactionCommand;
import io.capstan.core.request.TransactionQuery;
import io.capstan.core.request.TransactionResult;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.core.time.HybridTime;
import io.capstan.core.transaction.Attempt;
import io.capstan.core.transaction.TransactionActivity;
import io.capstan.core.transaction.TransactionId;
import io.capstan.kernel.time.CurrentTime;
import io.capstan.node.catalog.Catalog;
import io.capstan.node.catalog.SystemTableRequests;
import io.capstan.node.control.job.NodeStates;
import io.capstan.storage.shard.PreparedPart;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// Keeps a drop from taking away a decision that a shard of another table still needs.
///
/// The drop is a two-phase commit that the system group decides. Each shard of the table prepares a
/// [part that closes it][PreparedPart#isOfDrop]. From then on it decides nothing for others, and it
/// answers `Prepared` once its earlier decisions have reached them.
///
/// A shard without a quorum or with a full disk cannot prepare, and a drop is the remedy for both.
/// Then the shards of the other tables that serve must each end the commits that they have
/// prepared.
final class DropPreparation {
    /// Between two questions to one shard.
    static final Duration PAUSE = Duration.ofMillis(40);

    /// A shard that does not answer within this time counts as unable to prepare.
    private static final long CALL_MILLIS = 2_500;

    /// After this time the drop is refused, and its client tries again.
    private static final long MAX_WAIT_MILLIS = PreparedPart.DROP_MILLIS - 2_000;

    private record Question(ShardDescriptor shard, HybridTime due) {}

    private final Catalog catalog;
    private final SystemTableRequests calls;
    private final Predicate<NodeId> mayBeUp;
    private final TableEntry table;
    private final Attempt attempt;
    private final HybridTime start;
    private final ArrayDeque<Question> toAsk = new ArrayDeque<>();
    private final Map<RequestId, ShardDescriptor> asked = new TreeMap<>();

    /// For a shard of another table: what it has had prepared in all its answers.
    private final Map<ShardId, List<TransactionId>> inDoubt = new TreeMap<>();

    private boolean asksOtherTables;

    DropPreparation(
            Catalog catalog,
            SystemTableRequests calls,
            Predicate<NodeId> mayBeUp,
            TableEntry table,
            RequestId request,
            HybridTime start) {
        this.catalog = catalog;
        this.calls = calls;
        this.mayBeUp = mayBeUp;
        this.table = table;
        this.start = start;
        attempt =
                Attempt.first(
                        new TransactionId(
                                start.millis(), request.client().value() + request.number()));
        Collection<ShardDescriptor> own = catalog.shardsOf(table.id()).values();
        if (own.stream().anyMatch(this::isGivenUp)) return;
        own.forEach(this::askIfServing);
        if (toAsk.size() < own.size()) askOtherTables();
    }

    static boolean isNeeded(Catalog catalog, TableEntry table) {
        return catalog.clusterVersion() >= Feature.PREPARED_DROPS.since()
                && catalog.protocol(table).has(Trait.TRANSACTIONS)
                && otherTables(catalog, table).findAny().isPresent();
    }

    private static Stream<TableEntry> otherTables(Catalog catalog, TableEntry table) {
        return catalog.tables().stream()
                .filter(other ->
                        !other.id().equals(table.id())
                                && !other.id().equals(TableId.SYSTEM)
                                && catalog.protocol(other).has(Trait.TRANSACTIONS));
    }

    /// The operator has declared so many of its nodes lost that its decisions are lost too.
    private boolean isGivenUp(ShardDescriptor shard) {
        return !catalog.serves(
                shard, node -> mayBeUp.test(node) || !NodeStates.isLeaving(catalog, node));
    }

    private void askIfServing(ShardDescriptor shard) {
        if (catalog.serves(shard, mayBeUp)) toAsk.add(new Question(shard, start));
    }

    private void askOtherTables() {
        if (asksOtherTables) return;
        asksOtherTables = true;
        otherTables(catalog, table)
                .forEach(
                        other -> catalog.shardsOf(other.id()).values().forEach(this::askIfServing));
    }

    /// Sends the questions that are due. Returns whether the table may go.
    boolean advance(CurrentTime now, Consumer<Request> out) {
        if (catalog.table(table.id()).isEmpty()) return true;
        while (!toAsk.isEmpty()
                && !toAsk.element().due.isAfter(now.hybrid())
                && calls.hasSpareRoom()) {
            ShardDescriptor shard = toAsk.remove().shard;
            Request call =
                    calls.toShard(
                            now,
                            CALL_MILLIS,
                            shard,
                            tag ->
                                    isOwn(shard)
                                            ? TransactionCommand.Prepare.ofDrop(tag, attempt)
                                            : new TransactionQuery.ListActivity());
            asked.put(call.id(), shard);
            out.accept(call);
        }
        return toAsk.isEmpty() && asked.isEmpty();
    }

    private boolean isOwn(ShardDescriptor shard) {
        return shard.table().equals(table.id());
    }

    void answered(RequestId call, NodeOutcome outcome, HybridTime now) {
        ShardDescriptor shard = asked.remove(call);
        if (shard == null) return;
        Result result = outcome instanceof Outcome.Done done ? done.result() : null;
        boolean waits =
                result instanceof TransactionResult.Activities(List<TransactionActivity> all)
                        ? remainsInDoubt(shard.shard(), all)
                        : result instanceof TransactionResult.Undecided && !asksOtherTables;
        if (waits) toAsk.add(new Question(shard, now.plusMillis(PAUSE.toMillis())));
        else if (!(result instanceof TransactionResult.Prepared)) askOtherTables();
    }

    private boolean remainsInDoubt(ShardId shard, List<TransactionActivity> all) {
        List<TransactionId> prepared =
                all.stream()
                        .filter(each ->
                                each.state() == TransactionActivity.State.PREPARED
                                        && each.rows() > 0)
                        .map(TransactionActivity::transaction)
                        .toList();
        return !inDoubt.merge(
                        shard,
                        prepared,
                        (before, present) -> before.stream().filter(present::contains).toList())
                .isEmpty();
    }

    /// After this time the shards may decide again, so the drop must not take effect.
    HybridTime expiry() {
        return start.plusMillis(PreparedPart.DROP_MILLIS - 1);
    }

    boolean isOverdue(HybridTime now) {
        return now.isAfter(start.plusMillis(MAX_WAIT_MILLIS));
    }

    Refusal refusal() {
        return new Refusal(
                ErrorCode.NO_QUORUM,
                "table '"
                        + table.name()
                        + "' may hold the decision of a commit that another table has not finished; see capstan txn list. Start the missing nodes, or give them up with capstan node remove or node replace and first drop the tables that have lost their quorum");
    }
}
