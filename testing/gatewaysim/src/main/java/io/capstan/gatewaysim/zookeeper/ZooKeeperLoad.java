package io.capstan.gatewaysim.zookeeper;

import io.capstan.core.id.TableId;
import io.capstan.core.policy.Guarantees;
import io.capstan.core.random.Randomness;
import io.capstan.sim.invariant.ViolationCollector;
import io.capstan.sim.simulation.ExternalWorkload;
import io.capstan.sim.swarm.TableSpec;
import io.capstan.sim.workload.ClientLoad;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A few [TreeClient]s, each of which is replaced when its session is over. At the end every watch
/// must hear of the last write without a further call, and all ephemeral nodes must go.
final class ZooKeeperLoad implements ClientLoad {
    private static final int SESSIONS = 5;
    private static final int PER_BURST = 3;

    /// The lock's holder loses its majority at this step. Short runs beside the operator end before
    /// it.
    private static final int ISOLATION_STEP = 70;

    /// What exists once the nodes run.
    private record Parts(ZooKeeperClients clients, Versions versions, Ephemerals ephemerals) {}

    private final ExternalWorkload.Run run;
    private final Randomness random;
    private final int planned;
    private final List<TreeClient> active = new ArrayList<>();
    private @Nullable Parts parts;
    private int sessions;
    private int started;
    private boolean isReady;
    private boolean isStopped;

    ZooKeeperLoad(ExternalWorkload.Run run) {
        this.run = run;
        random = new Randomness(run.config().seed()).stream(ZooKeeperPlan.NAME);
        planned = run.config().workload().operations();
    }

    private Parts parts() {
        return Objects.requireNonNull(parts);
    }

    @Override
    public void addTable(TableSpec spec, TableId id, Guarantees promised) {
        if (parts != null) return;
        var clients = new ZooKeeperClients(run, random.stream("clients"));
        parts = new Parts(clients, new Versions(clients), new Ephemerals(clients));
        Request[] creations =
                Stream.concat(
                                Stream.of(ZooKeeperClients.ROOT, Versions.LOG, Ephemerals.PARENT),
                                Versions.REGISTERS.stream())
                        .map(path -> Request.create(path, "", Request.PERSISTENT))
                        .toArray(Request[]::new);
        clients.insist(Request.multi(creations), _ -> isReady = true);
    }

    @Override
    public boolean isReady() {
        return isReady;
    }

    @Override
    public void start(long forNanos) {
        run.world().setClientsWaiting(() -> parts().clients.openCalls > 0);
        scheduledBurst(run.world().now(), forNanos);
    }

    private void scheduledBurst(long startNanos, long forNanos) {
        if (isOver()) return;
        if (started <= planned * (run.world().now() - startNanos) / forNanos) burst();
        parts().clients.after(random.between(1, 200), () -> scheduledBurst(startNanos, forNanos));
    }

    @Override
    public void burst() {
        if (isOver()) return;
        active.removeIf(client -> client.session.isOver());
        while (active.size() < SESSIONS) {
            active.add(
                    new TreeClient(
                            parts().clients,
                            parts().versions,
                            parts().ephemerals,
                            "session" + ++sessions));
            active.getLast().session.start();
        }
        for (int i = 0; i < PER_BURST; i++) parts().clients.after(random.below(20), this::step);
    }

    private void step() {
        TreeClient client = random.pick(active);
        if (isOver() || !client.session.takesPipelines()) return;
        if (++started == ISOLATION_STEP)
            parts().clients.isolate(parts().ephemerals.lastHolder().orElse(client.session));
        client.step();
    }

    /// The log would show a lost write, however many others follow it.
    @Override
    public void rereadHotKeys() {}

    private boolean isOver() {
        return isStopped || started >= planned;
    }

    @Override
    public void stop() {
        isStopped = true;
    }

    @Override
    public boolean isDone() {
        return isOver() && parts().clients.openCalls == 0;
    }

    /// A new session is not behind, whatever the table's level.
    @Override
    public void readAllKeys(Runnable done) {
        int least = parts().versions.newest();
        parts().clients
                .insist(
                        Request.children(Versions.LOG, false),
                        reply -> {
                            int last = parts().versions.foundChildren(reply.children());
                            parts().clients
                                    .check(
                                            last >= least,
                                            ViolationCollector.LINEARIZABILITY,
                                            "the log ends at version %s instead of %s",
                                            last,
                                            least);
                            awaitWatches(last, done);
                        });
    }

    private void awaitWatches(int version, Runnable done) {
        if (active.stream()
                .allMatch(client -> client.session.isOver() || client.hasHeardOf(version))) {
            active.forEach(client -> client.session.abandon());
            parts().ephemerals.awaitNone(done);
        } else parts().clients.later(() -> awaitWatches(version, done));
    }
}
