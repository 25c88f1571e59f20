package io.capstan.sim.simulation;

import io.capstan.core.access.RoleChange;
import io.capstan.core.access.Roles;
import io.capstan.core.catalog.CatalogKeys;
import io.capstan.core.id.ShardId;
import io.capstan.core.id.TableId;
import io.capstan.core.policy.Guarantees;
import io.capstan.core.random.Randomness;
import io.capstan.core.request.AdminOperation;
import io.capstan.core.request.Query;
import io.capstan.core.request.Result;
import io.capstan.core.request.Row;
import io.capstan.core.wire.RoleCodec;
import io.capstan.recording.operation.ClientOperation;
import io.capstan.sim.invariant.ViolationCollector;
import io.capstan.sim.swarm.TableSpec;
import io.capstan.sim.transaction.TransactionLoad;
import io.capstan.sim.workload.ClientLoad;
import io.capstan.sim.workload.SimClient;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/// Clients that create roles and read them, while the nodes of the cluster change. Roles are rows
/// of the system table that need no shards.
///
/// Law: a read has every role whose creation was acknowledged before the read began.
final class CatalogLoad implements ClientLoad {

    /// One write, and the reads that overlap it.
    private static final int BURST = 3;

    private final ExternalWorkload.Run run;
    private final Randomness random;
    private final List<ClusterAdmin> clients;
    private final NodeTurnover turnover;
    private final List<String> acknowledged = new ArrayList<>();
    private int roles;
    private int pending;
    private boolean stopped;
    private long endNanos;

    CatalogLoad(ExternalWorkload.Run run, ClusterAdmin admin, List<SimClient> clients) {
        this.run = run;
        random = new Randomness(run.config().seed()).stream(NodesPlan.NAME);
        this.clients = clients.stream().map(each -> new ClusterAdmin(run.world(), each)).toList();
        turnover = new NodeTurnover(run, admin, random.stream("turnover"));
        run.world().letClientsFollowPlaces();
    }

    @Override
    public void start(long forNanos) {
        turnover.start();
        endNanos = run.world().now() + forNanos;
        int operations =
                run.config().workload().operations() / TransactionLoad.OPERATIONS_PER_TRANSACTION;
        for (int i = 0; i < operations; i += BURST)
            run.world().scheduler().at(run.world().now() + random.below(forNanos), this::burst);
    }

    @Override
    public void burst() {
        if (stopped) return;
        create(random.pick(clients));
        for (int i = 1; i < BURST; i++) rereadHotKeys();
    }

    @Override
    public void rereadHotKeys() {
        if (!stopped) read(random.pick(clients), _ -> {});
    }

    private void create(ClusterAdmin client) {
        String role = "role" + ++roles;
        pending++;
        client.submit(
                TableId.SYSTEM,
                ShardId.NONE,
                new AdminOperation.ChangeRoles(List.of(new RoleChange.Create(role, false))),
                result -> {
                    count(false, result);
                    if (result.isPresent()) acknowledged.add(role);
                });
    }

    private void read(ClusterAdmin client, Consumer<Boolean> then) {
        List<String> required = List.copyOf(acknowledged);
        pending++;
        client.submit(
                TableId.SYSTEM,
                ShardId.SYSTEM,
                new Query.Get(List.of(CatalogKeys.ROLES)),
                result -> {
                    count(true, result);
                    if (result.orElse(null) instanceof Result.Rows rows) check(rows, required);
                    then.accept(result.isPresent());
                });
    }

    private void check(Result.Rows rows, List<String> required) {
        Roles found = RoleCodec.decodeAll(rows.rows().stream().map(Row::value).findFirst());
        for (String role : required)
            if (found.find(role).isEmpty())
                run.violations()
                        .report(
                                ViolationCollector.LOST_WRITE,
                                "the catalog lacks " + role + ", whose creation was acknowledged");
    }

    private void count(boolean onlyRead, Optional<Result> result) {
        pending--;
        run.counts()
                .transactionEnded(
                        onlyRead,
                        result.isPresent()
                                ? ClientOperation.Result.OK
                                : ClientOperation.Result.UNKNOWN,
                        pending > 0);
    }

    @Override
    public void stop() {
        stopped = true;
        turnover.stop();
    }

    @Override
    public boolean isDone() {
        return pending == 0 && (stopped ? turnover.isDone() : run.world().now() >= endNanos);
    }

    @Override
    public void readAllKeys(Runnable done) {
        read(
                clients.getFirst(),
                answered -> {
                    if (answered) done.run();
                    else readAllKeys(done);
                });
    }

    /// The table only gives the nodes something to move.
    @Override
    public void addTable(TableSpec table, TableId id, Guarantees promised) {}
}
