package io.capstan.sim.feed;

import io.capstan.client.Promise;
import io.capstan.client.Requests;
import io.capstan.client.transaction.TransactionCore;
import io.capstan.client.transaction.TransactionFailure;
import io.capstan.client.transaction.TransactionOptions;
import io.capstan.core.Bytes;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.id.ShardId;
import io.capstan.core.random.Randomness;
import io.capstan.core.request.Expiry;
import io.capstan.core.request.Mutation;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Operation;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Query;
import io.capstan.core.request.Refusal;
import io.capstan.core.request.TransactionQuery;
import io.capstan.core.request.TransactionResult;
import io.capstan.core.time.HybridTime;
import io.capstan.core.transaction.CommitProtocol;
import io.capstan.core.transaction.CommitShortcuts;
import io.capstan.core.transaction.ReadTime;
import io.capstan.core.transaction.RowsToRead;
import io.capstan.core.transaction.TransactionId;
import io.capstan.core.transaction.TransactionLimits;
import io.capstan.recording.operation.ClientOperation;
import io.capstan.sim.transaction.SimulatedPort;
import io.capstan.sim.workload.SimClient;
import io.capstan.sim.world.World;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/// A client that puts, deletes and reads keys, alone, in batches and in transactions over several
/// shards. Some of its transactions crash in the middle of their commit.
final class FeedWriter {
    private static final long MILLI = 1_000_000;
    private static final double DELETIONS = 0.2;
    private static final double EXPIRING = 0.15;
    private static final double CRASHES = 0.05;

    private final World world;
    private final SimClient session;
    private final Duration deadline;
    private final Randomness random;

    FeedWriter(World world, SimClient session, Duration deadline, Randomness random) {
        this.world = world;
        this.session = session;
        this.deadline = deadline;
        this.random = random;
    }

    /// A read that names the time of its snapshot.
    void read(KeyVersions key, Consumer<ClientOperation.Result> then) {
        Query read =
                new TransactionQuery.Read(
                        new RowsToRead.Keys(List.of(key.key)),
                        ReadTime.atLeast(HybridTime.ZERO),
                        Optional.empty());
        submit(
                key,
                read,
                outcome -> {
                    if (outcome instanceof Outcome.Done done
                            && done.result() instanceof TransactionResult.RowsRead found)
                        key.stateSeen(
                                "a read",
                                done.stamp(),
                                done.stamp(),
                                found.rows().stream().findFirst());
                    then.accept(resultOf(outcome));
                });
    }

    /// One request for keys of one table. It may write its first key twice.
    void write(List<KeyVersions> keys, Consumer<ClientOperation.Result> then) {
        KeyVersions.Write write = new KeyVersions.Write(world.now());
        List<Mutation> mutations = new ArrayList<>();
        if (random.chance(0.1))
            mutations.add(new Mutation.Put(keys.getFirst().key, Bytes.utf8("overwritten")));
        for (KeyVersions key : keys) mutations.add(mutation(write, key));
        submit(
                keys.getFirst(),
                Requests.operation(List.of(), mutations),
                outcome -> {
                    if (outcome instanceof Outcome.Done done) acknowledged(write, done.stamp());
                    write.wasRefused = outcome instanceof Refusal;
                    then.accept(resultOf(outcome));
                });
    }

    void transact(List<KeyVersions> keys, Consumer<ClientOperation.Result> then) {
        KeyVersions.Write write = new KeyVersions.Write(world.now());
        boolean[] isOver = new boolean[1];
        boolean[] hasCrashed = new boolean[1];
        Consumer<ClientOperation.Result> end =
                result -> {
                    if (!isOver[0]) then.accept(result);
                    isOver[0] = true;
                };
        TransactionCore core =
                TransactionCore.begin(
                        new SimulatedPort(world, session, deadline, () -> hasCrashed[0]),
                        new TransactionId(session.clusterMillis(), random.nextLong() >>> 1),
                        TransactionOptions.DEFAULT.withDeadline(deadline),
                        random.chance(0.2)
                                ? (int) random.between(1, 3)
                                : TransactionLimits.MAX_PART_ROWS);
        for (KeyVersions key : keys) core.write(key.table, mutation(write, key));
        if (random.chance(CRASHES))
            world.scheduler()
                    .at(
                            world.now() + random.below(50 * MILLI),
                            () -> {
                                hasCrashed[0] = true;
                                end.accept(ClientOperation.Result.UNKNOWN);
                            });
        CommitProtocol protocol =
                random.chance(0.3) ? CommitProtocol.THREE_PHASE : CommitProtocol.TWO_PHASE;
        if (core.id().nonce() % 2 == 0) core.allow(CommitShortcuts.VOTES);
        Promise.from(() -> core.commit(protocol))
                .whenDone(
                        time -> {
                            acknowledged(write, time);
                            end.accept(ClientOperation.Result.OK);
                        },
                        TransactionFailure.class,
                        failure -> {
                            write.wasRefused = failure.outcome() instanceof Refusal;
                            core.rollback();
                            end.accept(resultOf(failure.outcome()));
                        });
    }

    private static void acknowledged(KeyVersions.Write write, HybridTime time) {
        write.wasAcknowledged = true;
        write.committedAt(time);
    }

    private Mutation mutation(KeyVersions.Write write, KeyVersions key) {
        Expiry expiry =
                random.chance(EXPIRING)
                        ? new Expiry.After(Duration.ofMillis(random.between(1, 2_000)))
                        : Expiry.NONE;
        Mutation mutation =
                random.chance(DELETIONS)
                        ? new Mutation.Delete(key.key)
                        : new Mutation.Put(
                                key.key, Bytes.utf8("v" + key.writes.size()), Bytes.EMPTY, expiry);
        key.attempted(write, mutation);
        return mutation;
    }

    private void submit(KeyVersions key, Operation operation, Consumer<NodeOutcome> then) {
        session.submit(
                key.table.id(), ShardId.NONE, Consistency.LINEARIZABLE, operation, deadline, then);
    }

    private static ClientOperation.Result resultOf(NodeOutcome outcome) {
        if (outcome instanceof Outcome.Done) return ClientOperation.Result.OK;
        return outcome instanceof Refusal
                ? ClientOperation.Result.REFUSED
                : ClientOperation.Result.UNKNOWN;
    }
}
