package io.capstan.sim.simulation;

import io.capstan.client.ClientRequest;
import io.capstan.client.Requests;
import io.capstan.core.Bytes;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.consistency.Trait;
import io.capstan.core.id.ShardId;
import io.capstan.core.id.TableId;
import io.capstan.core.policy.Guarantees;
import io.capstan.core.quorum.ReplicaCount;
import io.capstan.core.random.Randomness;
import io.capstan.core.request.Operation;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Result;
import io.capstan.core.trace.TraceContext;
import io.capstan.recording.operation.ClientOperation;
import io.capstan.sim.invariant.ViolationCollector;
import io.capstan.sim.swarm.TableSpec;
import io.capstan.sim.transaction.TransactionLoad;
import io.capstan.sim.workload.ClientLoad;
import io.capstan.sim.workload.SimClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// Clients that write each key once, to a table with a log and to a quorum table with majorities.
/// In half of the runs they ask for only one replica of the latter, so a replica of it must not be
/// replaced while it is silent.
///
/// Law: in the end the tables have every acknowledged write.
final class HealingLoad implements ClientLoad {
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    private record Table(TableId id, boolean isLeaderless) {}

    private record Write(Table table, Bytes key) {}

    private final ExternalWorkload.Run run;
    private final Randomness random;
    private final List<SimClient> clients;
    private final boolean writesAtOne;
    private final NodeOutages outages;
    private final List<Table> tables = new ArrayList<>();
    private final List<Write> acknowledged = new ArrayList<>();
    private int keys;
    private int pending;
    private boolean stopped;
    private long endNanos;

    HealingLoad(ExternalWorkload.Run run, ClusterAdmin admin, List<SimClient> clients) {
        this.run = run;
        this.clients = clients;
        random = new Randomness(run.config().seed()).stream(HealingPlan.NAME);
        writesAtOne = random.nextBoolean();
        outages = new NodeOutages(run, admin, this, writesAtOne, random.stream("outages"));
    }

    @Override
    public void addTable(TableSpec table, TableId id, Guarantees promised) {
        tables.add(new Table(id, !table.has(Trait.ONE_ORDER)));
    }

    @Override
    public void start(long forNanos) {
        outages.start();
        endNanos = run.world().now() + forNanos;
        int writes =
                run.config().workload().operations() / TransactionLoad.OPERATIONS_PER_TRANSACTION;
        for (int i = 0; i < writes; i += tables.size())
            run.world().scheduler().at(run.world().now() + random.below(forNanos), this::burst);
    }

    @Override
    public void burst() {
        if (!stopped) tables.forEach(table -> write(random.pick(clients), table));
    }

    /// Writes to the quorum table through one node after another, so also through one that is cut
    /// off.
    void writeThroughEveryNode(int nodes) {
        if (nodes == 0) return;
        SimClient client = clients.getFirst();
        client.switchNode();
        tables.stream().filter(Table::isLeaderless).forEach(table -> write(client, table));
        run.world()
                .scheduler()
                .at(
                        run.world().now() + 100 * FaultActions.MILLI,
                        () -> writeThroughEveryNode(nodes - 1));
    }

    private void write(SimClient client, Table table) {
        Bytes key = Bytes.utf8("k" + ++keys);
        ReplicaCount count =
                table.isLeaderless && writesAtOne ? ReplicaCount.ONE : ReplicaCount.AS_TABLE;
        pending++;
        client.submit(
                request(table, count, Requests.put(key, key)),
                outcome -> {
                    boolean done = outcome instanceof Outcome.Done;
                    if (done) acknowledged.add(new Write(table, key));
                    run.counts()
                            .transactionEnded(
                                    false,
                                    done
                                            ? ClientOperation.Result.OK
                                            : ClientOperation.Result.UNKNOWN,
                                    --pending > 0);
                });
    }

    private static ClientRequest request(Table table, ReplicaCount count, Operation operation) {
        Consistency level = table.isLeaderless ? Consistency.EVENTUAL : Consistency.LINEARIZABLE;
        return new ClientRequest(
                table.id,
                ShardId.NONE,
                List.of(level),
                count,
                operation,
                TraceContext.NONE,
                TIMEOUT);
    }

    /// No key is overwritten, so the reads at the end are soon enough.
    @Override
    public void rereadHotKeys() {}

    @Override
    public void stop() {
        stopped = true;
        outages.stop();
    }

    @Override
    public boolean isDone() {
        return pending == 0 && (stopped ? outages.isDone() : run.world().now() >= endNanos);
    }

    @Override
    public void readAllKeys(Runnable done) {
        if (acknowledged.isEmpty()) {
            done.run();
            return;
        }
        Write write = acknowledged.getLast();
        ReplicaCount count = write.table.isLeaderless ? ReplicaCount.ALL : ReplicaCount.AS_TABLE;
        clients.getFirst()
                .submit(
                        request(write.table, count, Requests.get(write.key)),
                        outcome -> {
                            if (outcome instanceof Outcome.Done read
                                    && read.result() instanceof Result.Rows found)
                                check(acknowledged.removeLast(), found);
                            readAllKeys(done);
                        });
    }

    private void check(Write write, Result.Rows found) {
        run.counts().transactionEnded(true, ClientOperation.Result.OK, false);
        if (found.rows().isEmpty())
            run.violations()
                    .report(
                            ViolationCollector.LOST_WRITE,
                            write.table.id + " lacks " + write.key + ", which was acknowledged");
    }
}
