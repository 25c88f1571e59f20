package io.capstan.saga.http;

import io.capstan.client.saga.SagaValue;
import io.capstan.core.consistency.Durations;
import io.capstan.saga.engine.port.HttpAnswer;
import io.capstan.saga.engine.port.HttpCall;
import io.capstan.saga.engine.port.HttpCaller;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpConnectTimeoutException;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpTimeoutException;
import java.nio.channels.UnresolvedAddressException;
import java.time.Duration;
import java.time.Instant;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import javax.net.ssl.SSLHandshakeException;
import org.jspecify.annotations.Nullable;

/// Sends requests with the JDK's client.
///
/// Invariants
/// 1. Only a URL that [AllowedHosts] allows is called. Redirects are not followed.
/// 2. "Not sent" is said only if no connection to the service was ready.
/// 3. A reason names the host, but no header, path or query.
public final class JdkHttpCaller implements HttpCaller, AutoCloseable {
    /// The client's own timeout ends with the headers of the answer. It goes first, because it can
    /// tell whether the request was sent.
    private static final Duration GRACE = Duration.ofMillis(50);

    private static final int TOO_MANY_REQUESTS = 429;
    private static final int FIRST_SERVER_ERROR = 500;

    private final AllowedHosts allowed;
    private final AllowedHosts withQuotedKeys;
    private final HostBreakers breakers = new HostBreakers();

    /// Created for the first call, since it has a thread.
    private @Nullable HttpClient client;

    private boolean isClosed;

    public JdkHttpCaller(AllowedHosts allowed) {
        this(allowed, AllowedHosts.NONE);
    }

    /// `withQuotedKeys` get idempotency keys as the IETF's draft writes them. Other services would
    /// take such a key for a new one.
    public JdkHttpCaller(AllowedHosts allowed, AllowedHosts withQuotedKeys) {
        this.withQuotedKeys = withQuotedKeys;
        this.allowed = allowed;
    }

    @Override
    public Optional<String> refusal(URI url) {
        return allowed.refusal(url);
    }

    @Override
    public boolean mayRetry(URI url) {
        return breakers.tryCall(AllowedHosts.hostAndPort(url), System.nanoTime());
    }

    @Override
    public CompletionStage<HttpAnswer> send(HttpCall call) {
        Optional<String> refusal = refusal(call.url());
        if (refusal.isPresent()) return notSent(refusal.get());
        String host = AllowedHosts.hostAndPort(call.url());
        HttpRequest request;
        try {
            request = request(call);
        } catch (IllegalArgumentException quotesTheHeader) {
            return notSent("a header has a character that HTTP does not allow");
        }

        return client().map(open -> exchange(open, request, host, call.timeout()))
                .orElseGet(() -> notSent("the node is stopping"));
    }

    private static CompletionStage<HttpAnswer> notSent(String reason) {
        return CompletableFuture.completedFuture(new HttpAnswer.NotSent(reason));
    }

    private HttpRequest request(HttpCall call) {
        HttpRequest.Builder request = HttpRequest.newBuilder(call.url()).timeout(call.timeout());
        List<String> quoted =
                withQuotedKeys.refusal(call.url()).isEmpty()
                        ? List.of(HttpCall.IDEMPOTENCY_KEY, HttpCall.COMPENSATES)
                        : List.of();
        call.headers()
                .forEach((name, value) ->
                        request.header(name, quoted.contains(name) ? '"' + value + '"' : value));
        return request.method(
                        call.method(),
                        call.body()
                                .map(HttpRequest.BodyPublishers::ofString)
                                .orElseGet(HttpRequest.BodyPublishers::noBody))
                .build();
    }

    private CompletionStage<HttpAnswer> exchange(
            HttpClient open, HttpRequest request, String host, Duration timeout) {
        CompletableFuture<HttpResponse<Optional<SagaValue>>> exchange =
                open.sendAsync(
                        request,
                        head ->
                                new LimitedBody(
                                        head.headers().firstValue("Content-Type").orElse("")));
        return exchange.thenApply(JdkHttpCaller::answer)
                .orTimeout(timeout.plus(GRACE).toMillis(), TimeUnit.MILLISECONDS)
                .exceptionally(failure -> {
                    exchange.cancel(true);
                    return failure(failure, host, timeout);
                })
                .thenApply(answer -> report(host, answer));
    }

    private HttpAnswer report(String host, HttpAnswer answer) {
        if (answer instanceof HttpAnswer.Response response
                && response.status() < FIRST_SERVER_ERROR
                && response.status() != TOO_MANY_REQUESTS) breakers.succeeded(host);
        else breakers.failed(host, System.nanoTime());
        return answer;
    }

    private static HttpAnswer answer(HttpResponse<Optional<SagaValue>> response) {
        Duration retryAfter =
                response.headers()
                        .firstValue("Retry-After")
                        .map(JdkHttpCaller::retryAfter)
                        .orElse(Duration.ZERO);
        if (response.body().isEmpty() && response.statusCode() / 100 == 2)
            return new HttpAnswer.TooLarge(LimitedBody.MAX_BYTES);
        return new HttpAnswer.Response(
                response.statusCode(), response.body().orElseGet(SagaValue.Null::new), retryAfter);
    }

    /// RFC 9110, section 10.2.3: seconds, or a date.
    public static Duration retryAfter(String header) {
        if (header.matches("\\d{1,9}")) return Duration.ofSeconds(Long.parseLong(header));
        try {
            Instant then =
                    ZonedDateTime.parse(header, DateTimeFormatter.RFC_1123_DATE_TIME).toInstant();
            Duration left = Duration.between(Instant.now(), then);
            return left.isPositive() ? left : Duration.ZERO;
        } catch (DateTimeParseException e) {
            return Duration.ZERO;
        }
    }

    public static HttpAnswer failure(Throwable failure, String host, Duration timeout) {
        String within = " within " + Durations.format(timeout);
        Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
        return switch (cause) {
            case HttpConnectTimeoutException _ ->
                    new HttpAnswer.NotSent("no connection to " + host + within);
            case ConnectException _ when hasCause(cause, UnresolvedAddressException.class) ->
                    new HttpAnswer.NotSent("the name of " + host + " is unknown");
            case ConnectException _ -> new HttpAnswer.NotSent("cannot connect to " + host);
            case SSLHandshakeException tls ->
                    new HttpAnswer.NotSent("TLS with " + host + " has failed: " + tls.getMessage());
            case HttpTimeoutException _, TimeoutException _ ->
                    new HttpAnswer.Unknown("no answer from " + host + within);
            case null, default ->
                    new HttpAnswer.Unknown(
                            "the connection to " + host + " ended without a valid answer");
        };
    }

    private static boolean hasCause(@Nullable Throwable failure, Class<?> type) {
        return failure != null && (type.isInstance(failure) || hasCause(failure.getCause(), type));
    }

    /// The hosts whose circuit breaker is not closed.
    public long openBreakers() {
        return breakers.countOpen(System.nanoTime());
    }

    private synchronized Optional<HttpClient> client() {
        if (isClosed) return Optional.empty();
        if (client == null)
            client =
                    HttpClient.newBuilder()
                            // Some services refuse the offer to change to HTTP/2.
                            .version(HttpClient.Version.HTTP_1_1)
                            .followRedirects(HttpClient.Redirect.NEVER)
                            .build();
        return Optional.of(client);
    }

    @Override
    public synchronized void close() {
        isClosed = true;
        if (client != null) client.shutdownNow();
    }
}
