package io.capstan.transaction.coordinator;

import io.capstan.core.consistency.BoundsVersion;
import io.capstan.core.id.ShardId;
import io.capstan.core.id.TableId;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.TransactionQuery;
import io.capstan.core.request.TransactionResult;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.core.time.HybridTime;
import io.capstan.transaction.participant.Participant;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;

/// Finds a time that includes every commit to some tables that was acknowledged before the round
/// began. It never fails.
///
/// It asks all their leaders at once for the time of the last applied entry. A shard that has only
/// prepared a commit does not know its time, and names the shards that decide; they are asked too.
/// If a leader does not answer, the round waits until the latest time that any correct clock could
/// give at its start has passed here, and takes that.
final class FreshTimeRound {
    private static final TransactionQuery QUESTION = new TransactionQuery.FindFreshTime(List.of());

    /// The pause before a table's leaders are asked again, after its shards have changed.
    private static final long CATALOG_WAIT_MILLIS = 20;

    private final ShardCalls calls;
    private final ShardDirectory directory;
    private final Consumer<HybridTime> then;
    private final HybridTime latestPossible;
    private final Set<ShardId> asked = new TreeSet<>();
    private final Set<TableId> toAskAgain = new TreeSet<>();
    private HybridTime newest = HybridTime.ZERO;
    private boolean hasPrepared;
    private int unanswered;
    private boolean ended;

    FreshTimeRound(ShardCalls calls, ShardDirectory directory, Consumer<HybridTime> then) {
        this.calls = calls;
        this.directory = directory;
        this.then = then;
        latestPossible = HybridTime.ofMillis(Participant.latestStampMillis(calls.now().wall()) + 1);
    }

    void start(List<TableId> tables) {
        calls.after(uncertaintyMillis(), () -> end(latestPossible));
        tables.forEach(this::askLeaders);
        endIfAnswered();
    }

    private long uncertaintyMillis() {
        return latestPossible.millis() - calls.now().wall().millis();
    }

    private void askLeaders(TableId table) {
        if (!directory.hasAllShards(table)) {
            askAgain(table);
            return;
        }
        for (ShardDescriptor shard : directory.shardsOf(table).values())
            ask(
                    shard.shard(),
                    answer -> {
                        if (!BoundsVersion.isAnswerOf(shard, answer.shard(), answer.position()))
                            askAgain(table);
                        if (answer.result() instanceof TransactionResult.FreshTime fresh)
                            fresh.deciders().forEach(this::askDecider);
                    });
    }

    private void askDecider(ShardId decider) {
        hasPrepared = true;
        if (!asked.contains(decider)) ask(decider, _ -> {});
    }

    /// A shard that refuses stays unanswered.
    private void ask(ShardId shard, Consumer<Outcome.Done> check) {
        asked.add(shard);
        unanswered++;
        calls.query(
                calls.tag(calls.now().hybrid().plusMillis(uncertaintyMillis())),
                shard,
                QUESTION,
                outcome -> {
                    if (ended || !(outcome instanceof Outcome.Done answer)) return;
                    newest = HybridTime.max(newest, answer.stamp());
                    check.accept(answer);
                    unanswered--;
                    endIfAnswered();
                });
    }

    private void askAgain(TableId table) {
        if (!toAskAgain.add(table)) return;
        directory.refresh();
        calls.after(
                CATALOG_WAIT_MILLIS,
                () -> {
                    toAskAgain.remove(table);
                    if (!ended) askLeaders(table);
                });
    }

    /// A three-phase commit gets the first time after all its votes.
    private void endIfAnswered() {
        if (unanswered == 0 && toAskAgain.isEmpty()) end(hasPrepared ? newest.next() : newest);
    }

    private void end(HybridTime time) {
        if (ended) return;
        ended = true;
        then.accept(time);
    }
}
