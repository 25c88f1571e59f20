package io.capstan.acceptance.sql;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.StringJoiner;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/// Runs the statements of up to three transactions in a given order, each on its own node. A
/// statement that waits for a lock is left waiting while the other transactions go on.
final class Interleaving implements AutoCloseable {
    /// What happened. Transactions are numbered from 1.
    ///
    /// @param reads the results of each transaction's queries, with `|` between them
    /// @param allCommitted whether none ended with a serialization failure or a deadlock
    /// @param rows the table's values afterwards
    record History(List<String> reads, boolean allCommitted, String rows) {
        String readBy(int transaction) {
            return reads.get(transaction - 1);
        }
    }

    /// How long a statement marked with `~` gets before the next one starts.
    private static final long LOCK_WAIT_MILLIS = 40;

    private final List<Participant> participants = new ArrayList<>();

    Interleaving(SqlCluster cluster) throws SQLException {
        for (int node = 0; node < 3; node++)
            participants.add(new Participant(cluster.connect(node)));
    }

    /// Each line is a transaction's number, a blank or `~` if the statement may wait, and SQL. The
    /// table `h (id, v)` starts with the rows (1, 10) and (2, 20).
    History run(String isolation, String steps) throws Exception {
        Connection first = participants.getFirst().connection;
        SqlCluster.run(first, "create table if not exists h (id int primary key, v int)");
        SqlCluster.run(first, "delete from h; insert into h values (1, 10), (2, 20)");
        runOnAll("begin isolation level " + isolation);
        for (String step : steps.lines().toList()) {
            var done = participants.get(step.charAt(0) - '1').submit(step.substring(2));
            if (step.charAt(1) == '~')
                done.copy().completeOnTimeout(null, LOCK_WAIT_MILLIS, TimeUnit.MILLISECONDS).get();
            else done.get();
        }
        runOnAll("commit");
        return new History(
                participants.stream().map(one -> one.reads.toString()).toList(),
                participants.stream().noneMatch(one -> one.aborted),
                SqlCluster.run(first, "select v from h order by id"));
    }

    private void runOnAll(String sql) throws Exception {
        for (var done : participants.stream().map(one -> one.submit(sql)).toList()) done.get();
    }

    @Override
    public void close() throws SQLException {
        for (Participant participant : participants) participant.connection.close();
    }

    private static final class Participant {
        final Connection connection;
        final StringJoiner reads = new StringJoiner("|");
        boolean aborted;
        private CompletableFuture<Void> last = CompletableFuture.allOf();

        Participant(Connection connection) {
            this.connection = connection;
        }

        CompletableFuture<Void> submit(String sql) {
            last =
                    last.thenRunAsync(
                            () -> {
                                try {
                                    if (!aborted) execute(sql);
                                } catch (SQLException unexpected) {
                                    throw new AssertionError(sql, unexpected);
                                }
                            },
                            Thread::startVirtualThread);
            return last;
        }

        private void execute(String sql) throws SQLException {
            try {
                String result = SqlCluster.run(connection, sql);
                if (sql.startsWith("select")) reads.add(result);
            } catch (SQLException failure) {
                if (!List.of("40001", "40P01").contains(failure.getSQLState())) throw failure;
                aborted = true;
                SqlCluster.run(connection, "rollback");
            }
        }
    }
}
