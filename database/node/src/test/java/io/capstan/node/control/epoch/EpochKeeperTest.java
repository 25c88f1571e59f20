package io.capstan.node.control.epoch;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.Bytes;
import io.capstan.core.catalog.CatalogKeys;
import io.capstan.core.consistency.ReadPosition;
import io.capstan.core.id.ClientId;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.ReplicaId;
import io.capstan.core.id.ShardId;
import io.capstan.core.id.TableId;
import io.capstan.core.request.Command;
import io.capstan.core.request.Condition;
import io.capstan.core.request.Mutation;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Result;
import io.capstan.core.request.Row;
import io.capstan.core.shard.Configuration;
import io.capstan.core.shard.KeyRange;
import io.capstan.core.shard.Member;
import io.capstan.core.shard.Partitioning;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.core.time.HybridTime;
import io.capstan.core.wire.ShardDescriptorCodec;
import io.capstan.kernel.actor.ActorAddress;
import io.capstan.kernel.actor.ActorEvent;
import io.capstan.kernel.port.Loops;
import io.capstan.kernel.time.CurrentTime;
import io.capstan.kernel.time.TimeInterval;
import io.capstan.node.actor.ActorOutbox;
import io.capstan.node.actor.Stripes;
import io.capstan.node.actor.TicketSequence;
import io.capstan.node.actor.Timers;
import io.capstan.node.catalog.Catalog;
import io.capstan.node.catalog.NoMessage;
import io.capstan.node.catalog.SystemTableRequests;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class EpochKeeperTest {
    private static final NodeId SELF = new NodeId(1);
    private static final CurrentTime NOW =
            new CurrentTime(0, TimeInterval.around(1_000, 1), HybridTime.ofMillis(1_000));
    private static final Bytes MINE = Bytes.utf8("mine");
    private static final Bytes THEIRS = Bytes.utf8("theirs");

    private final Catalog catalog = new Catalog();
    private final EpochKeeper keeper =
            new EpochKeeper(catalog, new SystemTableRequests(SELF, new ClientId(7)), SELF);
    private final ActorOutbox<NoMessage> out =
            new ActorOutbox<>(
                    new ActorAddress(SELF, ShardId.NONE, new ReplicaId(7)),
                    new Stripes(Loops.ONE, new TicketSequence()),
                    new Timers(1_000_000));

    @Test
    void proposalsShareACallUpToItsLimit() {
        proposeForNewShards(EpochKeeper.MAX_SHARDS + 2);
        assertThat(nextCall()).hasSize(EpochKeeper.MAX_SHARDS);
        assertThat(keeper.hasWork()).isFalse();

        answer(new Result.Written());

        assertThat(keeper.row(shard(1))).contains(MINE);
        assertThat(nextCall()).hasSize(2);
    }

    @Test
    void aFailedConditionShowsTheRowAndRepeatsOnlyProposalsThatCanSucceed() {
        proposeForNewShards(3);
        nextCall();
        catalog.update(EpochRows.key(shard(2)), Optional.of(THEIRS), 2);
        keeper.follow((_, _) -> {});

        Bytes first = EpochRows.key(shard(1));
        answer(
                new Result.ConditionFailed(
                        first, List.of(new Row(first, THEIRS, NOW.hybrid(), Bytes.EMPTY))));

        assertThat(keeper.row(shard(1))).contains(THEIRS);
        assertThat(nextCall()).containsExactly(EpochRows.key(shard(3)));
    }

    @Test
    void aRowIsWrittenOnlyWhileItsShardExists() {
        keeper.proposed(shard(1), new ActorEvent.EpochProposed(Bytes.EMPTY, MINE));
        keeper.timerFired(NOW, out);
        assertThat(out.calls).isEmpty();

        addShard(1);

        assertThat(nextCall()).hasSize(1);
        assertThat(lastWrite().conditions())
                .contains(new Condition.Exists(CatalogKeys.shard(shard(1))));
    }

    private static ShardId shard(int number) {
        return new ShardId(100 + number);
    }

    private void addShard(int number) {
        ReplicaId replica = new ReplicaId(1);
        ShardDescriptor row =
                new ShardDescriptor(
                        shard(number),
                        new TableId(100 + number),
                        Partitioning.RANGE,
                        KeyRange.ALL,
                        1,
                        List.of(new Member(replica, SELF)),
                        Configuration.ofVoters(List.of(replica)));
        catalog.update(
                CatalogKeys.shard(row.shard()),
                Optional.of(ShardDescriptorCodec.INSTANCE.encode(row)),
                1);
    }

    private void proposeForNewShards(int count) {
        for (int number = 1; number <= count; number++) {
            addShard(number);
            keeper.proposed(shard(number), new ActorEvent.EpochProposed(Bytes.EMPTY, MINE));
        }
    }

    /// The keys that it writes.
    private List<Bytes> nextCall() {
        out.clear();
        keeper.timerFired(NOW, out);
        return lastWrite().mutations().stream().map(Mutation::key).toList();
    }

    private Command.ConditionalWrite lastWrite() {
        return (Command.ConditionalWrite) out.calls.getLast().operation();
    }

    private void answer(Result result) {
        ReadPosition at = ReadPosition.atIndex(3, NOW.hybrid());
        NodeOutcome done = new Outcome.Done(result, ShardId.SYSTEM, at, NOW.hybrid());
        keeper.answered(NOW, out.calls.getLast().id(), done, out);
    }
}
