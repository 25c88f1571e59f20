package io.capstan.sqlsim.program;

import io.capstan.checker.history.OperationOutcome;
import io.capstan.core.random.Randomness;
import io.capstan.sim.invariant.ViolationCollector;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.notification.Notification;
import io.capstan.sqlsim.process.SqlConnection;
import java.util.List;

/// Sessions send numbers with NOTIFY, most together with a row. Others listen for a while, and at
/// last wait for a number of their own. [NotificationLaws] judges what they get.
final class Notifications implements Program {
    private static final double LISTENERS = 0.25;
    private static final int MAX_LISTENING_MILLIS = 3_000;
    private static final int MAX_WAIT_FOR_LAST_MILLIS = 10_000;
    private static final int POLL_MILLIS = 20;

    private final NotificationLaws laws = new NotificationLaws();

    @Override
    public List<String> schema() {
        return List.of("CREATE TABLE notices (id bigint PRIMARY KEY, value bigint)");
    }

    @Override
    public void run(SqlAttempt attempt) {
        Randomness random = attempt.run.random();
        if (random.chance(LISTENERS)) listen(attempt);
        else if (random.chance(0.2)) sendAlone(attempt);
        else if (random.chance(0.3)) sendInOneStatement(attempt);
        else sendInBlock(attempt);
    }

    private long sendAlone(SqlAttempt attempt) {
        long number = laws.willSend(attempt, false);
        attempt.execute("NOTIFY news, '" + number + "'");
        return number;
    }

    private void sendInOneStatement(SqlAttempt attempt) {
        attempt.execute(
                "INSERT INTO notices VALUES ($1, 0) RETURNING pg_notify('news', id::text)",
                laws.willSend(attempt, true));
    }

    /// Its commit can fail, because the row that all of them update may have lost its lock.
    private void sendInBlock(SqlAttempt attempt) {
        long number = laws.willSend(attempt, true);
        attempt.begin();
        attempt.execute("NOTIFY news, '" + number + "'");
        attempt.execute("INSERT INTO notices VALUES ($1, 0)", number);
        attempt.execute("SAVEPOINT s");
        attempt.execute("NOTIFY news, '" + -number + "'");
        attempt.execute("ROLLBACK TO s");
        attempt.pause();
        attempt.execute(
                "INSERT INTO notices VALUES (0, $1) ON CONFLICT (id) DO UPDATE SET value = $1",
                number);
        attempt.execute("SELECT pg_notify('news', $1::text)", number);
        if (attempt.run.random().chance(0.1)) attempt.rollBackAtEnd();
        laws.willCommit(number, attempt.run);
    }

    private void listen(SqlAttempt attempt) {
        SqlRun run = attempt.run;
        SqlConnection connection = run.connect(attempt.connection().process(), "capstan");
        var listener = laws.new Listener(run, connection.number());
        if (SqlAttempt.run(run, connection, its -> its.execute("LISTEN news"))
                == OperationOutcome.OK) {
            listener.hasBegun();
            try {
                listenToEnd(attempt, connection, listener);
            } catch (SqlException told) {
                if (told.state() != SqlState.CONNECTION_FAILURE) throw told;
            }
        }
        connection.close();
    }

    private void listenToEnd(
            SqlAttempt attempt, SqlConnection connection, NotificationLaws.Listener listener) {
        for (int left = attempt.run.random().below(MAX_LISTENING_MILLIS);
                left > 0;
                left -= POLL_MILLIS) receive(attempt, connection, listener);
        long[] last = {0};
        if (SqlAttempt.run(attempt.run, connection, its -> last[0] = sendAlone(its))
                != OperationOutcome.OK) return;
        for (int left = MAX_WAIT_FOR_LAST_MILLIS;
                left > 0 && !listener.has(last[0]);
                left -= POLL_MILLIS) receive(attempt, connection, listener);
        if (listener.has(last[0])) attempt.run.mark(SessionPrograms.Mark.LISTENER_CAUGHT_UP);
    }

    private void receive(
            SqlAttempt attempt, SqlConnection connection, NotificationLaws.Listener listener) {
        connection.process().sleep(POLL_MILLIS);
        for (Notification next = connection.nextNotification();
                next != null;
                next = connection.nextNotification()) {
            long number = Long.parseLong(next.payload());
            attempt.run.mark(SessionPrograms.Mark.NOTIFICATION_RECEIVED);
            if (listener.received(number) && attempt.run.random().chance(0.3))
                requireRow(attempt.run, connection, number);
        }
    }

    private static void requireRow(SqlRun run, SqlConnection connection, long number) {
        SqlAttempt.run(
                run,
                connection,
                reader -> {
                    if (reader.execute("SELECT 1 FROM notices WHERE id = $1", number).count() == 0)
                        run.report(
                                ViolationCollector.FEED,
                                "session "
                                        + connection.number()
                                        + " was notified of "
                                        + number
                                        + ", but finds no row");
                });
    }

    @Override
    public void audit(SqlAudit audit) {}
}
