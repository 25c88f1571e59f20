package io.capstan.verify.live;

import io.capstan.client.ClientOptions;
import io.capstan.client.net.CapstanClient;
import io.capstan.client.net.CapstanException;
import io.capstan.client.net.ClusterJobs;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.TableId;
import io.capstan.core.policy.AccessMode;
import io.capstan.core.policy.FrontendCard;
import io.capstan.core.request.AdminOperation;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.verify.live.wire.SqlSession;
import io.capstan.verify.live.wire.WireFailure;
import io.capstan.verify.plan.RunSettings;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/// The SQL table on which a run measures each node's service. A node has an account in every shard,
/// and its transfers pay from all of them into one common account. So a transfer needs every
/// leader, and a lock that the client of a lost node may hold.
final class Ledger {
    private static final int MIN_SHARDS = 3;
    private static final int IDS_PER_SHARD = 100;
    private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

    /// If a leader has not moved by then, the fault begins anyway.
    private static final int MAX_POLLS = 50;

    /// As long as any bound on service, so that an impatient client hides no request that hangs.
    private static final Duration TIMEOUT = RunSettings.MAX_SERVICE_BOUND;

    /// A transfer does not fit into one packet.
    private static final String NOTE =
            "(SELECT string_agg(md5(random()::text), '') FROM generate_series(1, 60))";

    private final LiveCluster cluster;
    private final int shards;

    Ledger(LiveCluster cluster) {
        this.cluster = cluster;
        shards = Math.max(MIN_SHARDS, cluster.size());
    }

    SqlSession connect(int node) {
        return new SqlSession(cluster.sqlAddress(node), AccessMode.DEFAULT, TIMEOUT);
    }

    void create() {
        int last = shards * IDS_PER_SHARD - 1;
        try (SqlSession session = connect(1)) {
            session.update(
                    "CREATE TABLE ledger (id int PRIMARY KEY, balance bigint DEFAULT 0, note text)");
            session.update("INSERT INTO ledger (id) SELECT generate_series(0, " + last + ")");
            session.update(
                    "ALTER TABLE ledger SPLIT AT SELECT generate_series(%s, %s, %s)"
                            .formatted(IDS_PER_SHARD, last, IDS_PER_SHARD));
        } catch (WireFailure e) {
            throw new LiveRunException("cannot create the table for transfers: " + e.reason(), e);
        }
    }

    /// `observer` gets the number of earlier transfers that each of the node's accounts shows.
    void transfer(SqlSession session, int node, Consumer<List<Long>> observer) {
        session.transact(
                FrontendCard.SQL_ISOLATION,
                _ -> {
                    observer.accept(
                            IntStream.range(0, shards)
                                    .mapToObj(shard ->
                                            withdraw(session, shard * IDS_PER_SHARD + node))
                                    .toList());
                    return session.update(
                            "UPDATE ledger SET balance = balance + ?, note = "
                                    + NOTE
                                    + " WHERE id = 0",
                            shards);
                });
    }

    /// -1 if the account is lost.
    private static long withdraw(SqlSession session, int id) {
        return Long.parseLong(
                session.query(
                                "UPDATE ledger SET balance = balance - 1 WHERE id = ? RETURNING id, -balance - 1",
                                id)
                        .getOrDefault(Integer.toString(id), "-1"));
    }

    /// Empty if the balances add up to 0.
    Optional<String> imbalance() {
        try (SqlSession session = connect(1)) {
            return session
                    .query("SELECT sum(balance) FROM ledger HAVING sum(balance) <> 0")
                    .values()
                    .stream()
                    .findAny();
        } catch (WireFailure e) {
            throw new LiveRunException("cannot add up the balances: " + e.reason(), e);
        }
    }

    /// Gives the shards different leaders. Faults gather the leaders on few nodes, and a later
    /// fault could then hit a link that no transfer needs.
    void spreadLeaders(Consumer<String> progress) throws InterruptedException {
        try (CapstanClient client =
                new CapstanClient(cluster.addresses(), ClientOptions.DEFAULT, TIMEOUT)) {
            TableId database = client.table("sql.capstan").id();
            int turn = 0;
            for (ShardDescriptor shard : client.shards()) {
                if (!shard.table().equals(database)) continue;
                List<NodeId> nodes =
                        shard.members().stream().map(member -> member.node()).sorted().toList();
                ClusterJobs jobs = new ClusterJobs(client);
                awaitEnd(
                        jobs,
                        jobs.start(
                                        new AdminOperation.MoveLeader(
                                                shard.shard(), nodes.get(turn++ % nodes.size())))
                                .id());
            }
        } catch (CapstanException e) {
            progress.accept("note: some leaders stay where they are: " + e.getMessage());
        }
    }

    private static void awaitEnd(ClusterJobs jobs, long id) throws InterruptedException {
        for (int polls = 0;
                polls < MAX_POLLS && jobs.job(id).filter(job -> job.hasEnded()).isEmpty();
                polls++) Thread.sleep(POLL_INTERVAL);
    }
}
