package io.capstan.server.gateway;

import static io.capstan.server.gateway.Http2Client.*;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.capstan.core.Bytes;
import io.capstan.server.port.network.RefusalReason;
import java.io.EOFException;
import java.io.IOException;
import java.net.Socket;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class HttpPortTest {
    private static final int PROTOCOL_ERROR = 1,
            FRAME_SIZE_ERROR = 6,
            REFUSED_STREAM = 7,
            CANCEL = 8,
            COMPRESSION_ERROR = 9,
            CALM = 11;
    private static final String LAST =
            "POST /echo HTTP/1.1\r\nconnection: close\r\ncontent-length: 2\r\n\r\nok";

    private final EchoPort port = new EchoPort(true);

    @AfterEach
    void close() {
        port.close();
    }

    private static String ask(EchoPort at, String request) throws IOException {
        try (Socket socket = at.connect()) {
            socket.getOutputStream().write(request.getBytes(ISO_8859_1));
            return new String(socket.getInputStream().readAllBytes(), ISO_8859_1);
        }
    }

    private static void await(BooleanSupplier condition) {
        for (int i = 0; i < 2_000 && !condition.getAsBoolean(); i++)
            LockSupport.parkNanos(10_000_000);
        assertThat(condition.getAsBoolean()).isTrue();
    }

    @Test
    void pipelinedRequestsAreAnsweredInOrder() throws IOException {
        assertThat(
                        ask(
                                port,
                                "POST /echo HTTP/1.1\r\ntransfer-encoding: chunked\r\n\r\n1\r\na\r\n1\r\nb\r\n0\r\n\r\nGET /none HTTP/1.1\r\n\r\n"
                                        + LAST))
                .containsSubsequence(
                        "200 OK", "\r\n\r\nab", "404 Not Found", "200 OK", "connection: close")
                .endsWith("ok");
    }

    @Test
    void theConnectionGoesOnAfterABodyThatIsTooLarge() throws IOException {
        int length = EchoPort.MAX_BODY_BYTES + 1;
        assertThat(
                        ask(
                                port,
                                "POST /echo HTTP/1.1\r\ncontent-length: "
                                        + length
                                        + "\r\n\r\n"
                                        + "x".repeat(length)
                                        + LAST))
                .startsWith("HTTP/1.1 413")
                .endsWith("ok");
    }

    @Test
    void malformedRequestsGetAnErrorAndAClose() throws IOException {
        assertThat(ask(port, "\1\2 nonsense\r\n\r\n")).startsWith("HTTP/1.1 400");
        assertThat(ask(port, "POST /echo HTTP/1.1\r\ncontent-length: -4\r\n\r\n"))
                .startsWith("HTTP/1.1 400");
        assertThat(ask(port, "POST /echo HTTP/1.1\r\ntransfer-encoding: chunked\r\n\r\nzz\r\n"))
                .startsWith("HTTP/1.1 400");
        assertThat(ask(port, "GET /echo HTTP/1.1\r\nx: " + "y".repeat(40_000) + "\r\n\r\n"))
                .startsWith("HTTP/1.1 431");
        assertThat(
                        ask(
                                port,
                                "POST /echo HTTP/1.1\r\ncontent-length: 99999\r\n\r\n"
                                        + "x".repeat(50_000)))
                .startsWith("HTTP/1.1 408");
        assertThat(ask(port, LAST)).endsWith("ok");
    }

    @Test
    void aClientThatNeverReadsIsDisconnected() throws IOException {
        try (Socket socket = port.connect()) {
            socket.getOutputStream().write("GET /endless HTTP/1.1\r\n\r\n".getBytes(ISO_8859_1));
            await(() -> port.aborted.contains("/endless"));
            assertThat(port.refusals).containsExactly(RefusalReason.DEAF);
        }
    }

    @Test
    void theGatewayHearsOfAClientThatHasLeft() throws IOException {
        try (Socket socket = port.connect();
                var second = new Http2Client(port.connect())) {
            socket.getOutputStream().write("GET /silent HTTP/1.1\r\n\r\n".getBytes(ISO_8859_1));
            second.post(1, "/silent");
            second.next(SETTINGS);
        }
        await(() -> port.aborted.size() == 2);
    }

    @Test
    void aPortThatDoesNotServeYetSaysWhy() throws IOException {
        try (EchoPort early = new EchoPort(false)) {
            assertThat(ask(early, LAST)).startsWith("HTTP/1.1 503").contains("not yet");
        }
    }

    @Test
    void aLargeBodyPassesThroughSmallWindows() throws IOException {
        byte[] part = new byte[10_000];
        new Random(1).nextBytes(part);
        try (var client = new Http2Client(port.connect())) {
            client.post(1, "/echo");
            for (int i = 1; i <= 90; i++) client.send(DATA, i == 90 ? END_STREAM : 0, 1, part);
            Bytes body = client.body(1);
            assertThat(body.length()).isEqualTo(900_000);
            assertThat(body.slice(890_000, 900_000)).isEqualTo(Bytes.wrap(part));
        }
    }

    @Test
    void aStalledAnswerClosesItsConnectionSoThatNoClientRepeatsTheCall() throws IOException {
        try (var client = new Http2Client(port.connect())) {
            client.sendInt(WINDOW_UPDATE, 0, 1 << 20);
            client.post(1, "/endless");
            assertThatThrownBy(() -> client.next(RESET)).isInstanceOf(EOFException.class);
            assertThat(port.refusals).containsExactly(RefusalReason.DEAF);
        }
    }

    @Test
    void aHugeAnswerLosesNeitherEarlierNorLaterCalls() throws IOException {
        try (var client = new Http2Client(port.connect())) {
            client.post(1, "/echo");
            client.post(3, "/huge");
            client.post(5, "/echo");
            for (int stream : List.of(1, 5)) client.send(DATA, END_STREAM, stream, new byte[] {7});
            while (client.next(HEADERS).stream() != 1) {}
            client.sendInt(WINDOW_UPDATE, 0, 1 << 20);
            for (int stream : List.of(1, 5))
                assertThat(client.body(stream).toArray()).containsExactly(7);
        }
    }

    @Test
    void oneStreamTooManyIsRefused() throws IOException {
        try (var client = new Http2Client(port.connect())) {
            for (int i = 0; i <= 32_768; i++) client.post(2 * i + 1, "/silent");
            Received reset = client.next(RESET);
            assertThat(List.of(reset.stream(), reset.payload().intAt(0)))
                    .containsExactly(65_537, REFUSED_STREAM);
        }
    }

    private int goAwayCode(Consumer<Http2Client> frames) throws IOException {
        try (var client = new Http2Client(port.connect())) {
            frames.accept(client);
            return client.next(GO_AWAY).payload().intAt(4);
        }
    }

    @Test
    void brokenRulesEndTheConnectionWithTheirCode() throws IOException {
        assertThat(goAwayCode(client -> client.post(2, "/echo"))).isEqualTo(PROTOCOL_ERROR);
        assertThat(goAwayCode(client -> client.send(DATA, 0, 5, new byte[1])))
                .isEqualTo(PROTOCOL_ERROR);
        assertThat(goAwayCode(client -> client.send(PING, 0, 0, new byte[3])))
                .isEqualTo(FRAME_SIZE_ERROR);
        assertThat(goAwayCode(client -> client.send(DATA, 0, 1, new byte[20_000])))
                .isEqualTo(FRAME_SIZE_ERROR);
        assertThat(goAwayCode(client -> client.send(HEADERS, END_HEADERS, 1, new byte[] {-1, 100})))
                .isEqualTo(COMPRESSION_ERROR);
        assertThat(
                        goAwayCode(client -> {
                            for (int id = 1; id < 100_000; id += 2) {
                                client.post(id, "/silent");
                                client.sendInt(RESET, id, CANCEL);
                            }
                        }))
                .isEqualTo(CALM);
    }

    @Test
    void randomFramesLeaveThePortWorking() throws IOException {
        Random random = new Random(2);
        for (int round = 0; round < 300; round++) {
            try (var client = new Http2Client(port.connect())) {
                client.post(1, "/echo");
                for (int i = 0; i < 4; i++) {
                    byte[] payload = new byte[random.nextInt(10)];
                    random.nextBytes(payload);
                    client.send(random.nextInt(11), random.nextInt(64), random.nextInt(4), payload);
                }
                client.next(SETTINGS);
            }
        }
        await(() -> port.aborted.size() > 250);
        assertThat(ask(port, LAST)).endsWith("ok");
    }

    @Test
    void aStoppingPortSendsItsClientsAway() throws IOException {
        try (var client = new Http2Client(port.connect())) {
            client.send(PING, 0, 0, new byte[8]);
            client.next(PING);
            port.stopListening();
            assertThat(client.next(GO_AWAY).payload().intAt(4)).isZero();
        }
    }

    @Test
    void aBusyNodeLeavesAConnectionWithManyOpenCallsUnreadAndServesOthers() throws IOException {
        try (var client = new Http2Client(port.connect())) {
            for (int call = 0; call < 20; call++) client.post(2 * call + 1, "/silent");
            client.send(PING, 0, 0, new byte[8]);
            long begunNanos = System.nanoTime();
            client.next(PING);
            port.isBusy.set(true);
            assertThat(ask(port, LAST)).endsWith("ok");
            client.send(PING, 0, 0, new byte[8]);
            client.next(PING);
            assertThat(System.nanoTime() - begunNanos)
                    .as("until the calls count as waiting for something else")
                    .isGreaterThan(1_000_000_000);
        }
    }

    @Test
    void aPausedNodeDisconnectsAndRefusesItsClients() throws IOException {
        try (Socket waiting = port.connect()) {
            waiting.getOutputStream().write("GET /silent HTTP/1.1\r\n\r\n".getBytes(ISO_8859_1));
            assertThat(ask(port, LAST)).endsWith("ok");
            port.setPause(Optional.of("n1 is paused"));
            assertThat(waiting.getInputStream().readAllBytes()).isEmpty();
        }
        assertThat(ask(port, LAST)).contains("503", "n1 is paused");
        port.setPause(Optional.empty());
        assertThat(ask(port, LAST)).endsWith("ok");
    }
}
