package io.capstan.kafka.session;

import io.capstan.client.Promise;
import io.capstan.core.Bytes;
import io.capstan.core.wire.MalformedDataException;
import io.capstan.core.wire.WireWriter;
import io.capstan.kafka.program.Code;
import io.capstan.kafka.store.Failures;
import io.capstan.kafka.store.KafkaNode;
import io.capstan.kafka.wire.Api;
import io.capstan.kafka.wire.Request;
import io.capstan.serving.access.RemoteClient;
import io.capstan.serving.cluster.FrameReader;
import io.capstan.serving.session.ClientConnection;
import io.capstan.serving.session.ConnectionEnded;
import io.capstan.serving.session.GatewaySession;
import java.time.Duration;
import java.util.ArrayDeque;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.jspecify.annotations.Nullable;

/// One connection: it reads requests, and sends their answers in the same order.
///
/// Invariants
/// 1. Consecutive `Produce` calls overlap. Any other call runs alone, after all earlier ones.
/// 2. No call begins while the client lags behind its answers.
public final class KafkaSession implements GatewaySession {
    private static final int MAX_PRODUCE_CALLS = 32;

    /// For a login, and for the rest of a frame that has begun.
    private static final Duration PATIENCE = Duration.ofSeconds(30);

    /// Kafka's `connections.max.idle.ms`.
    private static final Duration MAX_IDLE = Duration.ofMinutes(10);

    /// A request that has begun. Its answer is empty if the client expects none.
    private static final class Call {
        final boolean overlaps;
        final int frameBytes;
        @Nullable Bytes answer;

        Call(boolean overlaps, int frameBytes) {
            this.overlaps = overlaps;
            this.frameBytes = frameBytes;
        }
    }

    private record Arrived(Request request, int frameBytes) {}

    private final KafkaNode shared;
    private final ClientConnection connection;
    private final FrameReader frames;
    private final Client client;
    private final Login login;
    private final ArrayDeque<Call> calls = new ArrayDeque<>();
    private @Nullable Arrived next;
    private long activeNanos;
    private boolean wasWithinFrame;
    private boolean isEnding;
    private boolean isClosed;

    public KafkaSession(KafkaNode shared, ClientConnection connection, RemoteClient remote) {
        this.shared = shared;
        this.connection = connection;
        frames =
                new FrameReader(
                        connection, shared.largeFrames(), "lower the producer's max.request.size");
        client = new Client(shared, remote);
        login = new Login(client, connection);
        activeNanos = nowNanos();
        connection.setDeadline(PATIENCE.toMillis());
    }

    private long nowNanos() {
        return shared.node().loop().monotonicNanos();
    }

    @Override
    public void advance() {
        if (isClosed) return;
        try {
            if (connection.isOverdue()) checkPatience();
            do sendAnswers();
            while (!isEnding && beginNext());
        } catch (ConnectionEnded _) {
            end();
        } catch (MalformedDataException malformed) {
            end(String.valueOf(malformed.getMessage()));
        }
        if (connection.endReason() != null) end();
        if (isEnding && calls.isEmpty()) close();
    }

    private void checkPatience() {
        connection.setDeadline(PATIENCE.toMillis());
        if (!client.isLoggedIn())
            end(
                    "a client has not logged in; give it a certificate, or SASL_SSL with SCRAM-SHA-256 or PLAIN");
        else if (wasWithinFrame && frames.isWithinFrame())
            end("a client has stopped within a request");
        else if (calls.isEmpty() && nowNanos() - activeNanos > MAX_IDLE.toNanos()) end();
        wasWithinFrame = frames.isWithinFrame();
    }

    private void sendAnswers() {
        while (!isClosed && !calls.isEmpty()) {
            Bytes answer = calls.element().answer;
            if (answer == null) return;
            shared.largeFrames().release(connection, calls.remove().frameBytes);
            activeNanos = nowNanos();
            if (!answer.isEmpty()) connection.write(answer);
            if (login.hasFailed() || client.hasFailedBatch) end();
        }
    }

    /// One request is read ahead, so that a call which waits notices that its client has left.
    private boolean beginNext() {
        if (next == null && (client.isLoggedIn() || calls.isEmpty())) {
            Bytes frame =
                    frames.next(client.isLoggedIn() ? Request.MAX_BYTES : FrameReader.FREE_BYTES);
            if (frame == null) return false;
            wasWithinFrame = false;
            if (login.expectsBareMessage()) {
                run(
                        new Call(false, frame.length()),
                        login.respond(frame)
                                .map(message ->
                                        new WireWriter()
                                                .i32(message.length())
                                                .raw(message)
                                                .take()));
                return true;
            }
            next = new Arrived(Request.decode(frame), frame.length());
        }
        Arrived arrived = next;
        if (arrived == null || !mayBegin(arrived.request)) return false;
        next = null;
        begin(arrived.request, arrived.frameBytes);
        return true;
    }

    private boolean mayBegin(Request request) {
        return connection.isWritable()
                && (calls.isEmpty()
                        || (request.api() == Api.PRODUCE
                                && calls.getLast().overlaps
                                && calls.size() < MAX_PRODUCE_CALLS
                                && !shared.node().backpressure().pauses(connection, calls.size())));
    }

    private void begin(Request request, int frameBytes) {
        if (!client.isLoggedIn()
                && request.api() != Api.API_VERSIONS
                && request.api() != Api.SASL_HANDSHAKE
                && request.api() != Api.SASL_AUTHENTICATE)
            throw new MalformedDataException(
                    "a client has sent a call before its login; give it a certificate, or SASL_SSL with SCRAM-SHA-256 or PLAIN");
        long startNanos = nowNanos();
        run(
                new Call(request.api() == Api.PRODUCE, frameBytes),
                Promise.from(() ->
                                Calls.serve(client, login, request)
                                        .map(answer -> encode(request, answer)))
                        .always(() ->
                                shared.node()
                                        .count(
                                                request.api().word(),
                                                client.takeEnding(),
                                                nowNanos() - startNanos)));
    }

    /// Without `acks`, only a closed connection can tell the producer of an error.
    private static Bytes encode(Request request, ApiMessage answer) {
        if (!(request.body() instanceof ProduceRequestData produce) || produce.acks() != 0)
            return request.encode(answer);
        Code.OPERATION_NOT_ATTEMPTED.unless(
                ((ProduceResponseData) answer)
                        .responses().stream()
                                .flatMap(topic -> topic.partitionResponses().stream())
                                .allMatch(each -> each.errorCode() == 0));
        return Bytes.EMPTY;
    }

    private void run(Call call, Promise<Bytes> answer) {
        calls.add(call);
        answer.whenDone(
                bytes -> {
                    call.answer = bytes;
                    connection.wake();
                },
                why -> {
                    if (!Failures.isExpected(why)) connection.reportDefect(why);
                    close();
                });
    }

    /// `why` has nothing that a client has chosen.
    private void end(String why) {
        shared.warnings().warn(why, "closed a connection of Kafka: " + why);
        end();
    }

    /// The calls that have begun are still answered.
    private void end() {
        isEnding = true;
        shared.largeFrames().leave(connection);
        client.leave();
    }

    private void close() {
        if (isClosed) return;
        isClosed = true;
        end();
        connection.close();
    }
}
