package io.capstan.sqlsim.process;

import io.capstan.core.Bytes;
import io.capstan.sql.api.ParsedStatement;
import io.capstan.sql.api.Portal;
import io.capstan.sql.api.PreparedStatement;
import io.capstan.sql.api.ReplicationChannel;
import io.capstan.sql.api.SilentClient;
import io.capstan.sql.api.SqlSession;
import io.capstan.sql.api.TransactionStatus;
import io.capstan.sql.error.Notice;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.notification.Notification;
import io.capstan.sql.type.SqlType;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// One session, driven as the gateway drives it for a driver. It writes every statement and its
/// answer to the trace.
public final class SqlConnection {
    /// The rows of a statement, with every value as text, and the number in its command tag.
    public record Answer(List<List<String>> rows, long count) {
        public List<Long> numbers() {
            return rows.stream().map(row -> Long.parseLong(row.getFirst())).toList();
        }

        @Override
        public String toString() {
            return rows.isEmpty() ? Long.toString(count) : rows.toString();
        }
    }

    private final SqlProcess process;
    private final long number;
    private final boolean prepares;
    private final Consumer<String> trace;
    private final SqlSession session;
    private final Map<String, PreparedStatement> prepared = new TreeMap<>();
    private Iterator<String> copyLines = Collections.emptyIterator();
    private boolean mayHoldLocks;
    private boolean offers;
    private boolean isCancelled;
    private Consumer<Notice> notices = _ -> {};
    private long completedOnLoop;
    private Optional<ReplicationChannel> channel = Optional.empty();

    /// If it `prepares`, it keeps statements with parameters across schema changes, as JDBC does.
    /// Otherwise it puts the values into the text.
    public SqlConnection(
            SqlProcess process,
            String database,
            long number,
            boolean prepares,
            Consumer<String> trace) {
        this(process, "capstan", database, number, prepares, trace);
    }

    public SqlConnection(
            SqlProcess process,
            String user,
            String database,
            long number,
            boolean prepares,
            Consumer<String> trace) {
        this.process = process;
        this.number = number;
        this.prepares = prepares;
        this.trace = trace;
        session =
                process.open(
                        user,
                        database,
                        new TreeMap<>(),
                        new CopyingClient(
                                new SilentClient(
                                        () -> isCancelled, notice -> notices.accept(notice)),
                                () ->
                                        copyLines.hasNext()
                                                ? Bytes.utf8(copyLines.next() + "\n")
                                                : null,
                                () -> channel));
    }

    /// The receiver runs in the middle of the statement.
    public void onNotice(Consumer<Notice> receiver) {
        notices = receiver;
    }

    /// Makes it a replication connection.
    public void replicateTo(ReplicationChannel reader) {
        channel = Optional.of(reader);
    }

    /// Cancels the running statement, and all later ones that wait.
    public void cancel() {
        isCancelled = true;
    }

    /// From now on it offers its statements on the event loop first.
    public SqlConnection offeringOnLoop() {
        offers = true;
        return this;
    }

    /// How many statements have run without a thread.
    public long completedOnLoop() {
        return completedOnLoop;
    }

    public SqlProcess process() {
        return process;
    }

    /// Unique in a run.
    public long number() {
        return number;
    }

    /// Runs one statement, whose parameters are numbers or texts. Outside a block it commits.
    public Answer execute(String sql, Object... parameters) {
        String text = withValues(sql, parameters);
        mayHoldLocks |= sql.contains("advisory_lock");
        trace.accept("session " + number + " sends " + text);
        try {
            Answer answer =
                    prepares && parameters.length > 0
                            ? run(
                                    prepared.computeIfAbsent(
                                            sql, _ -> prepare(sql, typesOf(parameters))),
                                    parameters)
                            : run(prepare(text, null), new Object[0]);
            trace.accept("session " + number + " gets " + answer);
            return answer;
        } catch (SqlException failure) {
            session.fail();
            trace.accept(
                    "session "
                            + number
                            + " gets "
                            + failure.state().code()
                            + " "
                            + failure.getMessage());
            throw failure.withContext(text);
        }
    }

    /// Runs a `COPY FROM STDIN` with these lines.
    public Answer copy(String sql, Iterator<String> lines) {
        copyLines = lines;
        return execute(sql);
    }

    private PreparedStatement prepare(String sql, @Nullable List<Integer> types) {
        PreparedStatement quick =
                offers
                        ? process.<@Nullable PreparedStatement>onLoop(() ->
                                types == null
                                        ? session.prepareShortUnnamed(sql, null)
                                        : session.prepareShort(sql, types))
                        : null;
        if (quick != null) return quick;
        ParsedStatement parsed = session.parse(sql).getFirst();
        return types == null ? parsed.prepareOnce() : parsed.prepare(types);
    }

    private static List<Integer> typesOf(Object[] parameters) {
        return Stream.of(parameters)
                .map(value -> (value instanceof Long ? SqlType.INT8 : SqlType.TEXT).oid())
                .toList();
    }

    private static String withValues(String sql, Object[] parameters) {
        String text = sql;
        for (int i = 0; i < parameters.length; i++)
            text =
                    text.replace(
                            "$" + (i + 1),
                            parameters[i] instanceof Long value
                                    ? "(" + value + ")"
                                    : "'" + parameters[i] + "'");
        return text;
    }

    private Answer run(PreparedStatement statement, Object[] parameters) {
        Portal portal = statement.bind(parameters);
        portal.markLastBeforeSync();
        if (!offers || !statement.isShort() || !process.completes(portal::offer))
            return finish(portal);
        completedOnLoop++;
        return process.onLoop(() -> finish(portal));
    }

    private Answer finish(Portal portal) {
        Answer answer = read(portal);
        session.sync();
        return answer;
    }

    private static Answer read(Portal portal) {
        try {
            List<List<String>> rows = new ArrayList<>();
            for (@Nullable Object[] row = portal.next(); row != null; row = portal.next())
                rows.add(Stream.of(row).map(String::valueOf).toList());
            String digits = portal.commandTag().replaceFirst(".*?(\\d*)$", "$1");
            return new Answer(rows, digits.isEmpty() ? 0 : Long.parseLong(digits));
        } finally {
            portal.close();
        }
    }

    /// Prepares the connection for its next user, and returns whether that worked.
    public boolean releaseAdvisoryLocks() {
        try {
            if (mayHoldLocks) execute("SELECT pg_advisory_unlock_all()");
            mayHoldLocks = false;
            return true;
        } catch (SqlException _) {
            return false;
        }
    }

    public @Nullable Notification nextNotification() {
        return session.nextNotification();
    }

    public boolean isInBlock() {
        return session.transactionStatus() != TransactionStatus.IDLE;
    }

    public void close() {
        session.close();
    }
}
