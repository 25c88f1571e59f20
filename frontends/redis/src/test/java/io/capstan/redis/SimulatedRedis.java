package io.capstan.redis;

import io.capstan.client.gateway.GatewayKind;
import io.capstan.core.id.ShardId;
import io.capstan.core.request.AdminOperation;
import io.capstan.kernel.program.ShardPrograms;
import io.capstan.redis.resp.Reply;
import io.capstan.redis.resp.ReplyReader;
import io.capstan.redis.resp.RespWriter;
import io.capstan.redis.resp.Texts;
import io.capstan.serving.cluster.ClusterView;
import io.capstan.sim.fault.FaultKind;
import io.capstan.sim.gateway.GatewayCluster;
import io.capstan.sim.gateway.TcpClient;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// A simulated cluster with the Redis port on each node.
public final class SimulatedRedis {
    public final GatewayCluster cluster;

    public SimulatedRedis(int nodes) {
        cluster =
                new GatewayCluster(
                        nodes,
                        GatewayKind.REDIS,
                        RedisGateway::new,
                        world ->
                                world.runShardProgramsWith(
                                        RedisGateway.register(ShardPrograms.BUILT_IN)));
    }

    public Connection connect(int place) {
        return new Connection(cluster.gateways().connect(place));
    }

    public void set(String setting, String value) {
        cluster.await(
                cluster.gateways()
                        .node(1)
                        .cluster()
                        .administer(
                                new AdminOperation.ChangeSettings(
                                        new TreeMap<>(Map.of(setting, value)))));
        pass(2_000);
    }

    public void pass(long millis) {
        cluster.runFor(Duration.ofMillis(millis));
    }

    /// The place of the node that leads database 0.
    public int leader() {
        ClusterView view = cluster.gateways().node(cluster.gateways().serving().getFirst()).view();
        ShardId shard = view.shards(view.table("redis.0").orElseThrow().id()).getFirst().shard();
        return cluster.world().nodeOf(view.leader(shard).orElseThrow()).orElseThrow().place();
    }

    public void crash(int place, long downMillis) {
        cluster.world()
                .node(place)
                .crash(FaultKind.CRASH, 0, Duration.ofMillis(downMillis).toNanos());
    }

    /// A client that types its commands as lines.
    public final class Connection {
        public final TcpClient socket;

        private Connection(TcpClient socket) {
            this.socket = socket;
        }

        public Connection send(String... lines) {
            socket.send(Texts.bytes(String.join("\r\n", lines) + "\r\n"));
            return this;
        }

        public void sendWords(String... words) {
            socket.send(RespWriter.request(Stream.of(words).map(Texts::bytes).toList()));
        }

        /// Waits for the next reply, and [prints][TestDatabase#print] it.
        public String read() {
            cluster.runUntil(
                    () -> socket.isClosed() || new ReplyReader(socket.unread()).next() != null);
            ReplyReader reader = new ReplyReader(socket.unread());
            Reply reply = reader.next();
            socket.take(reader.position());
            return reply == null ? "closed" : TestDatabase.print(reply);
        }

        /// Sends the lines as a pipeline, and joins their replies with ` | `.
        public String run(String... lines) {
            send(lines);
            return Stream.of(lines).map(_ -> read()).collect(Collectors.joining(" | "));
        }
    }
}
