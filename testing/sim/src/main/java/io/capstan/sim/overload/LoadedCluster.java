package io.capstan.sim.overload;

import io.capstan.client.ClientOptions;
import io.capstan.client.ClientRequest;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.ShardId;
import io.capstan.core.id.TableId;
import io.capstan.core.random.Randomness;
import io.capstan.core.request.AdminOperation;
import io.capstan.core.request.Operation;
import io.capstan.core.request.Outcome;
import io.capstan.core.trace.TraceContext;
import io.capstan.sim.swarm.CampaignOverrides;
import io.capstan.sim.workload.SimClient;
import io.capstan.sim.world.SimNode;
import io.capstan.sim.world.World;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// A world whose nodes need time for requests, and its clients.
final class LoadedCluster {
    static final long MILLI = 1_000_000;
    static final long SECOND = 1_000 * MILLI;

    private static final int FLOODING_CLIENTS = 8;

    /// The others are an administrator and three [Bystanders].
    static final int CLIENTS = FLOODING_CLIENTS + 4;

    private static final Duration ADMIN_TIMEOUT = Duration.ofSeconds(5);

    final World world;
    final Randomness random;
    private final List<SimClient> clients = new ArrayList<>();

    LoadedCluster(World world) {
        this.world = world;
        random = new Randomness(world.options().seed()).stream(OverloadPlan.NAME);
        List<NodeId> nodes = world.contacts();
        boolean isDirect = random.nextBoolean();
        for (int i = 1; i <= CLIENTS; i++) {
            Randomness own = random.stream("client" + i);
            int place = nodes.size() + i;
            clients.add(
                    new SimClient(world, place, i, nodes, own, ClientOptions.DEFAULT, isDirect));
        }
    }

    List<SimClient> floodingClients() {
        return clients.subList(0, FLOODING_CLIENTS);
    }

    SimClient bystander(int index) {
        return clients.get(FLOODING_CLIENTS + index);
    }

    SimClient administrator() {
        return clients.getLast();
    }

    void setServiceTime(long nanos) {
        for (SimNode node : world.nodes()) node.setServiceTime(nanos);
    }

    void after(long nanos, Runnable action) {
        world.scheduler().at(world.now() + nanos, action);
    }

    /// Changes settings of the cluster, such as `overload=off`, with as many attempts as needed.
    void set(String settings, Runnable then) {
        var change = new AdminOperation.ChangeSettings(CampaignOverrides.parseOptions(settings));
        administrator()
                .submit(
                        request(TableId.SYSTEM, change, ADMIN_TIMEOUT),
                        outcome -> {
                            if (outcome instanceof Outcome.Done) then.run();
                            else after(SECOND / 4, () -> set(settings, then));
                        });
    }

    static ClientRequest request(TableId table, Operation operation, Duration deadline) {
        return new ClientRequest(
                table,
                ShardId.NONE,
                List.of(Consistency.LINEARIZABLE),
                operation,
                TraceContext.NONE,
                deadline);
    }

    /// The highest term of any replica of the table. It grows with every election.
    long term(TableId table) {
        return world.nodes().stream()
                .flatMap(node -> node.status().stream())
                .flatMap(status -> status.replicas().stream())
                .filter(replica -> replica.descriptor().table().equals(table))
                .mapToLong(replica -> replica.status().term())
                .max()
                .orElse(0);
    }
}
