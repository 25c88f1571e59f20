package io.capstan.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.Bytes;
import io.capstan.core.trace.TraceContext;
import io.capstan.core.wire.WireWriter;
import io.capstan.sql.api.Offer;
import io.capstan.sql.api.OpenSessionRequest;
import io.capstan.sql.api.ParsedStatement;
import io.capstan.sql.api.PreparedStatement;
import io.capstan.sql.api.SqlEngine;
import io.capstan.sql.api.SqlSession;
import io.capstan.sql.api.TransactionStatus;
import io.capstan.sql.store.KvTransaction;
import io.capstan.sql.type.TypeContext;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// The rules of the protocol that need no SQL. The server's `ProtocolIT` has those that do.
class PostgresSessionTest {
    private static final Bytes HELLO = startup(Handshake.VERSION_3_0, "user\0ann\0");
    private static final Bytes PIPELINE =
            join(
                    message('P', "s\0\0\0\0"),
                    message('B', "\0s\0\0\0\0\0\0\0"),
                    message('D', "P\0"),
                    message('E', "\0\0\0\0\0"),
                    message('C', "Ss\0"),
                    message('S', ""));

    private final List<OpenSessionRequest> requests = new ArrayList<>();
    private final Deque<Offer> answers = new ArrayDeque<>();
    private final Deque<Runnable> engineTasks = new ArrayDeque<>();
    private final List<String> syncs = new ArrayList<>();
    private RecordedConnection connection = new RecordedConnection(Bytes.EMPTY, 1);
    private int pieceBytes = 1;
    private long millisPerPiece;
    private int openSessions;

    @Test
    void messagesMayArriveInPieces() {
        assertThat(run(HELLO, PIPELINE).answers()).isEqualTo("R K Z 1 2 n I 3 Z");
    }

    @Test
    void whatTheEngineCompletesNeedsNoThread() {
        answers.addAll(List.of(Offer.AGAIN, Offer.AGAIN, Offer.COMPLETED));
        assertThat(run(HELLO, PIPELINE).answers()).isEqualTo("R K Z 1 2 n I 3 Z");
        assertThat(syncs).containsExactly("loop");
        assertThat(connection.poolSteps).as("to open and to close").isEqualTo(2);
    }

    @Test
    void aPipelineKeepsItsOrderAcrossLoopAndPool() {
        pieceBytes = 1_000;
        answers.addAll(List.of(Offer.AGAIN, Offer.DECLINED, Offer.COMPLETED));
        assertThat(run(HELLO, PIPELINE, PIPELINE, query("deep"), PIPELINE).answers())
                .isEqualTo("R K Z 1 2 n I 3 Z 1 2 n I 3 Z 54001 Z 1 2 n I 3 Z");
        assertThat(syncs).containsExactly("pool", "loop", "pool");
        assertThat(connection.defects).isEmpty();
    }

    @Test
    void statementsThatEndWaitsAreUrgent() {
        assertThat(
                        List.of(
                                " COMMIT;",
                                "/* a */ -- b\nrollback to s",
                                "select pg_cancel_backend(1)"))
                .allMatch(UrgentStatements::includes);
        assertThat(List.of("select 'commit'", "endless", "/* commit", ""))
                .noneMatch(UrgentStatements::includes);
    }

    @Test
    void aRefusedUserGetsNoSession() {
        assertThat(run(startup(Handshake.VERSION_3_0, "user\0bob\0"), PIPELINE).answers())
                .isEqualTo("28000");
        assertThat(requests).isEmpty();
    }

    @Test
    void aNewerMinorVersionIsNegotiatedAndAnotherMajorOneRefused() {
        assertThat(run(startup(Handshake.VERSION_3_0 + 2, "user\0ann\0")).answers())
                .isEqualTo("v R K Z");
        assertThat(run(startup(2 << 16, "user\0ann\0")).answers()).isEqualTo("0A000");
    }

    @Test
    void startupOptionsBecomeSettings() {
        run(
                startup(
                        Handshake.VERSION_3_0,
                        "user\0ann\0TimeZone\0UTC\0options\0-c a=x\\ y --b-c=2\0"));
        assertThat(requests.getFirst().settings())
                .isEqualTo(Map.of("TimeZone", "UTC", "a", "x y", "b_c", "2"));
    }

    @Test
    void aMessageWithoutCreditIsSkippedAndCreditIsReturned() {
        Bytes fits = query(" ".repeat(60_000));
        assertThat(run(HELLO, fits, query(" ".repeat(110_000)), fits).answers())
                .isEqualTo("R K Z I Z 53200 Z I Z");
    }

    @Test
    void aLargeMessageMayTakeMinutesButMustNotTrickle() {
        Bytes large = query(" ".repeat(12 << 20));
        millisPerPiece = 10_000;
        pieceBytes = 1 << 20;
        assertThat(run(HELLO, large, query("")).answers()).isEqualTo("R K Z 53200 Z I Z");
        pieceBytes = 1_000;
        assertThat(run(HELLO, large, query("")).answers()).isEqualTo("R K Z 53200 Z 08006");
    }

    @Test
    void aDefectOrAnExhaustedStackEndsOnlyTheStatement() {
        RecordedConnection client = run(HELLO, query("defect"), query("deep"), query(""));
        assertThat(client.answers()).isEqualTo("R K Z XX000 Z 54001 Z I Z");
        assertThat(client.defects).hasSize(1);
    }

    @Test
    void aTraceCommentAppliesUntilReadyForQuery() {
        var trace = new TraceContext(1, 2, 3);
        String comment = "/*traceparent='00-" + trace.id() + "-" + trace.spanId() + "-01'*/";
        assertThat(run(HELLO, query(comment)).traces).endsWith(trace, TraceContext.NONE);
        assertThat(run(HELLO, query(comment.replace("-01'", "-00'"))).traces)
                .containsOnly(TraceContext.NONE);
    }

    @Test
    void damagedInputNeverCausesADefectOrLeavesASessionOpen() {
        Random random = new Random(1);
        for (int i = 0; i < 3_000; i++) {
            byte[] input = join(HELLO, PIPELINE, query("")).toArray();
            input[random.nextInt(input.length)] = (byte) random.nextInt();
            assertThat(run(Bytes.wrap(input)).defects).isEmpty();
            assertThat(openSessions).isZero();
        }
    }

    private RecordedConnection run(Bytes... input) {
        connection = new RecordedConnection(join(input), pieceBytes);
        connection.millisPerPiece = millisPerPiece;
        SqlEngine engine =
                (request, _) -> {
                    requests.add(request);
                    openSessions++;
                    return new SessionWithoutStatements();
                };
        var session =
                new PostgresSession(connection, engine, new BackendKey(1, 2), _ -> {}, _ -> {});
        while (!connection.isClosed) {
            session.advance();
            // A session must bear calls for which nothing has changed.
            if (!connection.isClosed) session.advance();
            if (!engineTasks.isEmpty()) engineTasks.remove().run();
        }
        return connection;
    }

    private static Bytes startup(int version, String parameters) {
        return new WireWriter()
                .i32(parameters.length() + 9)
                .i32(version)
                .raw(Bytes.utf8(parameters))
                .u8(0)
                .bytes();
    }

    private static Bytes query(String text) {
        return message('Q', text + "\0");
    }

    private static Bytes message(char type, String body) {
        return new WireWriter().u8(type).i32(body.length() + 4).raw(Bytes.utf8(body)).bytes();
    }

    private static Bytes join(Bytes... parts) {
        return Stream.of(parts).reduce(Bytes.EMPTY, Bytes::concat);
    }

    private final class SessionWithoutStatements implements SqlSession {
        private final Map<String, PreparedStatement> statements = new TreeMap<>();

        @Override
        public List<ParsedStatement> parse(String text) {
            if (text.equals("defect")) throw new IllegalStateException();
            if (text.equals("deep")) throw new StackOverflowError();
            return List.of();
        }

        @Override
        public Map<String, PreparedStatement> preparedStatements() {
            return statements;
        }

        @Override
        public void sync() {
            assertThat(engineTasks).isEmpty();
            syncs.add(connection.isOnLoop ? "loop" : "pool");
        }

        @Override
        public @Nullable PreparedStatement prepareShort(String text, @Nullable List<Integer> oids) {
            return answers.isEmpty() ? null : EmptyStatement.INSTANCE;
        }

        @Override
        public void offerSync(Consumer<Offer> then) {
            if (answers.isEmpty()) then.accept(Offer.DECLINED);
            else engineTasks.add(() -> then.accept(answers.remove()));
        }

        @Override
        public void fail() {}

        @Override
        public KvTransaction storeTransaction() {
            throw new UnsupportedOperationException();
        }

        @Override
        public TransactionStatus transactionStatus() {
            return TransactionStatus.IDLE;
        }

        @Override
        public TypeContext typeContext() {
            return TypeContext.UTC;
        }

        @Override
        public long idleTimeoutMillis() {
            return 0;
        }

        @Override
        public void close() {
            assertThat(connection.isOnLoop).isFalse();
            openSessions--;
        }
    }
}
