package io.capstan.saga.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.client.saga.SagaValue;
import io.capstan.saga.engine.port.HttpAnswer;
import io.capstan.saga.engine.port.HttpCall;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Calls a socket of the test, which answers by hand.
class JdkHttpCallerTest {
    private static final Duration PATIENCE = Duration.ofSeconds(30);

    private final ServerSocket service = new ServerSocket(0, 8, InetAddress.ofLiteral("127.0.0.1"));
    private final String host = "127.0.0.1:" + service.getLocalPort();
    private final JdkHttpCaller caller = new JdkHttpCaller(AllowedHostsTest.of(host));

    JdkHttpCallerTest() throws IOException {}

    @AfterEach
    void close() throws IOException {
        caller.close();
        service.close();
    }

    private CompletableFuture<HttpAnswer> send(JdkHttpCaller through, String token, Duration time) {
        URI url = URI.create("http://" + host + "/?secret");
        return through.send(
                        new HttpCall("POST", url, Map.of("Token", token), Optional.empty(), time))
                .toCompletableFuture();
    }

    private HttpAnswer answered(String status, String headers, String body) throws IOException {
        CompletableFuture<HttpAnswer> answer = send(caller, "secret", PATIENCE);
        try (Socket _ = answer(status + "\r\nConnection: close" + headers + "\r\n\r\n" + body)) {}
        return answer.join();
    }

    private Socket answer(String text) throws IOException {
        Socket socket = service.accept();
        assertThat(headOf(socket)).contains("Token: secret");
        socket.getOutputStream().write(("HTTP/1.1 " + text).getBytes(UTF_8));
        return socket;
    }

    private static HttpAnswer response(int status, SagaValue body, int retryAfterSeconds) {
        return new HttpAnswer.Response(status, body, Duration.ofSeconds(retryAfterSeconds));
    }

    @Test
    void aBodyIsJsonOrTextAndATooLargeOneKeepsItsStatus() throws IOException {
        assertThat(answered("201 Created", "", "{\"seat\": 7}"))
                .isEqualTo(response(201, SagaValue.of(Map.of("seat", 7)), 0));
        assertThat(answered("429 Busy", "\r\nRetry-After: 3", "later"))
                .isEqualTo(response(429, SagaValue.of("later"), 3));
        assertThat(answered("200 OK", "", "x".repeat(LimitedBody.MAX_BYTES + 1)))
                .isEqualTo(new HttpAnswer.TooLarge(LimitedBody.MAX_BYTES));
    }

    @Test
    void aBodyIsReadInTheCharsetThatItNames() throws IOException {
        String type = "\r\nContent-Type: text/plain; Charset=";
        assertThat(answered("200 OK", type + "ISO-8859-1", "ü"))
                .isEqualTo(response(200, SagaValue.of("ü"), 0));
        assertThat(answered("200 OK", type + "\"windows-1252\"", "ü"))
                .isEqualTo(response(200, SagaValue.of("Ã¼"), 0));
        assertThat(answered("200 OK", type + "unknown", "ü"))
                .isEqualTo(response(200, SagaValue.of("ü"), 0));
    }

    @Test
    void onlyListedHostsGetTheirKeysInQuotes() throws IOException {
        assertThat(headSentBy(caller)).contains("Idempotency-Key: k");
        try (var quoting =
                new JdkHttpCaller(AllowedHostsTest.of(host), AllowedHostsTest.of(host))) {
            assertThat(headSentBy(quoting)).contains("Idempotency-Key: \"k\"");
        }
    }

    private List<String> headSentBy(JdkHttpCaller through) throws IOException {
        var _ =
                through.send(
                        new HttpCall(
                                "POST",
                                URI.create("http://" + host),
                                Map.of(HttpCall.IDEMPOTENCY_KEY, "k"),
                                Optional.empty(),
                                PATIENCE));
        try (Socket socket = service.accept()) {
            return headOf(socket);
        }
    }

    private static List<String> headOf(Socket socket) throws IOException {
        return new BufferedReader(new InputStreamReader(socket.getInputStream(), UTF_8))
                .lines()
                .takeWhile(line -> !line.isEmpty())
                .toList();
    }

    @Test
    void aRedirectIsNotFollowed() throws IOException {
        assertThat(answered("307 Moved", "\r\nLocation: http://" + host + "/other", ""))
                .isEqualTo(response(307, new SagaValue.Null(), 0));
    }

    @Test
    @Tag("slow")
    void anAnswerThatBreaksOffOrHangsIsUnknown() throws IOException {
        assertThat(answered("200 OK", "\r\nContent-Length: 9", "{"))
                .isInstanceOf(HttpAnswer.Unknown.class);
        CompletableFuture<HttpAnswer> hanging = send(caller, "secret", Duration.ofSeconds(1));
        try (Socket _ = answer("200 OK\r\nContent-Length: 9\r\n\r\n{")) {
            assertThat(hanging.join())
                    .isEqualTo(new HttpAnswer.Unknown("no answer from " + host + " within 1s"));
        }
    }

    @Test
    void whatIsNotSentSaysSoWithoutSecrets() throws IOException {
        try (var byDefault = new JdkHttpCaller(AllowedHosts.NONE)) {
            assertNotSent(send(byDefault, "secret", PATIENCE), "saga.http_hosts");
        }
        assertNotSent(send(caller, "secret\r\nOther: header", PATIENCE), "a header");
        service.close();
        for (int i = 0; i < HostBreakers.SETTINGS.failures(); i++)
            assertNotSent(send(caller, "secret", PATIENCE), "cannot connect");
        assertThat(caller.openBreakers()).isOne();
    }

    @Test
    void aBreakerStopsOnlyItsOwnHostUntilAProbeSucceeds() {
        var breakers = new HostBreakers();
        for (int i = 0; i < HostBreakers.SETTINGS.failures(); i++) breakers.failed("a", 0);
        long later = HostBreakers.SETTINGS.firstPause().toNanos();
        assertThat(breakers.tryCall("a", 0)).isFalse();
        assertThat(breakers.tryCall("b", 0)).isTrue();
        assertThat(breakers.tryCall("a", later)).isTrue();
        assertThat(breakers.tryCall("a", later)).isFalse();
        breakers.succeeded("a");
        assertThat(breakers.tryCall("a", later)).isTrue();
    }

    private static void assertNotSent(CompletableFuture<HttpAnswer> answer, String words) {
        assertThat(answer.join())
                .isInstanceOf(HttpAnswer.NotSent.class)
                .asString()
                .contains(words)
                .doesNotContain("secret");
    }
}
