package io.capstan.gatewaysim.etcd;

import io.capstan.core.id.TableId;
import io.capstan.core.policy.Guarantees;
import io.capstan.core.random.Randomness;
import io.capstan.etcd.message.Keys;
import io.capstan.etcd.message.Kv;
import io.capstan.gatewaysim.etcd.EtcdClients.Reply;
import io.capstan.sim.simulation.ExternalWorkload;
import io.capstan.sim.swarm.TableSpec;
import io.capstan.sim.workload.ClientLoad;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Clients of etcd's API: [KeyClients], [LeaseClients] and four [WatchClient]s. At the end every
/// lease must expire, and every watch must reach the last revision.
final class EtcdLoad implements ClientLoad {
    private static final int MAX_OPEN = 12;

    private final ExternalWorkload.Run run;
    private final Randomness random;
    private final int planned;
    private @Nullable Parts parts;
    private int started;
    private int open;
    private boolean isStopped;

    /// What exists once the nodes run.
    private record Parts(
            EtcdClients clients, KeyClients keys, LeaseClients leases, List<WatchClient> watches) {}

    EtcdLoad(ExternalWorkload.Run run) {
        this.run = run;
        random = new Randomness(run.config().seed()).stream(EtcdPlan.NAME);
        planned = run.config().workload().operations();
    }

    private Parts parts() {
        return Objects.requireNonNull(parts);
    }

    @Override
    public void addTable(TableSpec spec, TableId id, Guarantees promised) {
        if (parts != null) return;
        var clients = new EtcdClients(run, random.stream("clients"));
        var history = new ObservedHistory(clients);
        var keys = new KeyClients(clients, history);
        List<WatchClient> watches = new ArrayList<>();
        for (Keys watched :
                List.of(Keys.ALL, Keys.ALL, KeyClients.KEYS, Keys.only(KeyClients.key(0))))
            watches.add(new WatchClient(clients, history, keys, watched, watches.isEmpty()));
        parts = new Parts(clients, keys, new LeaseClients(clients, history), watches);
    }

    @Override
    public boolean isReady() {
        return parts != null && !parts.clients.gateways.serving().isEmpty();
    }

    @Override
    public void start(long forNanos) {
        run.world().setClientsWaiting(() -> open > 0);
        parts().watches.forEach(WatchClient::connect);
        scheduledBurst(run.world().now(), forNanos);
    }

    private void scheduledBurst(long startNanos, long forNanos) {
        if (isOver()) return;
        if (started <= planned * (run.world().now() - startNanos) / forNanos) burst();
        parts().clients.after(random.between(1, 300), () -> scheduledBurst(startNanos, forNanos));
    }

    @Override
    public void burst() {
        for (int i = 0; i < 4 && !isOver() && open < MAX_OPEN; i++) {
            boolean overlaps = open++ > 0;
            int kind = random.below(100);
            started++;
            parts().clients
                    .after(
                            random.below(20),
                            () ->
                                    act(
                                            kind,
                                            reply -> {
                                                open--;
                                                run.counts()
                                                        .transactionEnded(
                                                                kind < 20,
                                                                reply.result(),
                                                                overlaps);
                                            }));
        }
        if (random.chance(0.1))
            parts().clients.after(random.below(40), parts().clients.gateways::cutOne);
    }

    private void act(int kind, Consumer<Reply<?>> then) {
        if (kind < 20) parts().keys.read(then);
        else if (kind < 25) parts().keys.compact(then);
        else if (kind < 40) parts().leases.begin(then);
        else parts().keys.write(then);
    }

    /// The history would show a lost write, however many others follow it.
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
        return isOver() && open == 0;
    }

    @Override
    public void readAllKeys(Runnable done) {
        parts().keys
                .read(
                        0,
                        reply -> {
                            Kv.RangeResponse all = reply.answer();
                            if (all == null || all.kvs().stream().anyMatch(kv -> kv.lease() != 0))
                                parts().clients.after(500, () -> readAllKeys(done));
                            else
                                awaitWatches(
                                        new ArrayList<>(parts().watches), reply.revision(), done);
                        });
    }

    private void awaitWatches(List<WatchClient> behind, long revision, Runnable done) {
        behind.removeIf(watch -> watch.hasPassed(revision));
        if (!behind.isEmpty()) {
            parts().clients.after(100, () -> awaitWatches(behind, revision, done));
            return;
        }
        parts().watches.forEach(WatchClient::stop);
        done.run();
    }
}
