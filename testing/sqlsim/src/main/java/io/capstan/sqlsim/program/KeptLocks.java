package io.capstan.sqlsim.program;

import io.capstan.client.net.CapstanClient;
import io.capstan.client.net.CapstanException;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.id.TableId;
import io.capstan.core.random.Randomness;
import io.capstan.core.request.AdminOperation;
import io.capstan.core.request.Outcome;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.kernel.trace.CoverageMark;
import io.capstan.sim.invariant.ViolationCollector;
import io.capstan.sql.layout.KeyspaceNames;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Sessions take a row, table or advisory lock, and move the leaders of the database while they
/// hold it.
///
/// Law: in a run with planned changes but no faults, no two sessions have a lock at once.
public final class KeptLocks implements Program {
    /// What a campaign of it must have done at least once.
    public enum Mark implements CoverageMark {
        LEADER_MOVED_UNDER_LOCK
    }

    private static final List<String> LOCKS =
            List.of(
                    "SELECT pg_advisory_xact_lock(11)",
                    "SELECT FROM doors WHERE id = 1 FOR UPDATE",
                    "LOCK TABLE gates");

    /// The session that has each lock.
    private final Map<String, Long> holders = new TreeMap<>();

    private int runs;

    @Override
    public List<String> schema() {
        return List.of(
                "CREATE TABLE doors (id bigint PRIMARY KEY)",
                "INSERT INTO doors VALUES (1)",
                "CREATE TABLE gates (id bigint PRIMARY KEY)");
    }

    @Override
    public void run(SqlAttempt attempt) {
        // Several sessions in a row want the same lock.
        String lock = LOCKS.get(runs++ / LOCKS.size() % LOCKS.size());
        long session = attempt.connection().number();
        attempt.begin();
        attempt.execute(lock);
        Long other = holders.put(lock, session);
        try {
            if (other != null && attempt.run.hasNoFaults())
                attempt.run.report(
                        ViolationCollector.ISOLATION,
                        "session "
                                + session
                                + " has got the lock that session "
                                + other
                                + " still holds: "
                                + lock);
            if (attempt.run.random().nextBoolean()) moveLeader(attempt);
            attempt.pause();
        } finally {
            holders.remove(lock, session);
        }
    }

    private static void moveLeader(SqlAttempt attempt) {
        CapstanClient client = attempt.connection().process().client();
        Randomness random = attempt.run.random();
        try {
            TableId table = client.table(KeyspaceNames.ofDatabase("capstan")).id();
            ShardDescriptor shard =
                    random.pick(
                            client.shards().stream()
                                    .filter(each -> each.table().equals(table))
                                    .toList());
            var transfer =
                    new AdminOperation.TransferLeadership(random.pick(shard.members()).replica());
            if (client.send(table, shard.shard(), Consistency.LINEARIZABLE, transfer)
                            .toCompletableFuture()
                            .join()
                            .outcome()
                    instanceof Outcome.Done) attempt.run.mark(Mark.LEADER_MOVED_UNDER_LOCK);
        } catch (CapstanException failure) {
            attempt.run.trace("no leader moves: " + failure.getMessage());
        }
    }

    @Override
    public void audit(SqlAudit audit) {}
}
