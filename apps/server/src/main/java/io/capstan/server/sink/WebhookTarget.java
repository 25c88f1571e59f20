package io.capstan.server.sink;

import io.capstan.client.net.job.Destinations;
import io.capstan.core.catalog.JobNote;
import io.capstan.core.catalog.StandingJob;
import io.capstan.saga.engine.port.HttpAnswer;
import io.capstan.saga.http.JdkHttpCaller;
import io.capstan.sqlstore.sink.SinkMessage;
import io.capstan.sqlstore.sink.SinkTarget;
import java.net.HttpURLConnection;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/// Posts each batch as JSON. It follows no redirect, and ignores the body of the answer.
final class WebhookTarget implements SinkTarget {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    /// A longer `Retry-After` counts as this one.
    private static final Duration MAX_RETRY_AFTER = Duration.ofMinutes(10);

    private final SinkConnection to;
    private final Optional<SSLContext> tls;
    private final StandingJob job;
    private final URI url;
    private @Nullable HttpClient client;

    WebhookTarget(
            SinkConnection to, Optional<SSLContext> tls, Destinations allowed, StandingJob job) {
        this.to = to;
        this.tls = tls;
        this.job = job;
        url = URI.create(to.address());
        allowed.requireUrl(url);
    }

    @Override
    public void open() {
        HttpClient.Builder builder =
                HttpClient.newBuilder()
                        .version(HttpClient.Version.HTTP_1_1)
                        .followRedirects(HttpClient.Redirect.NEVER);
        tls.ifPresent(builder::sslContext);
        client = builder.build();
    }

    @Override
    public Optional<Duration> unfencedTime() {
        return Optional.of(TIMEOUT);
    }

    @Override
    public void send(long batchNumber, List<SinkMessage> messages) {
        HttpRequest.Builder request =
                HttpRequest.newBuilder(url)
                        .header("Content-Type", "application/json")
                        .header("Capstan-Sink", job.name())
                        .header(
                                "Capstan-Sequence",
                                String.format(Locale.ROOT, "%016d-%012d", job.run(), batchNumber))
                        .POST(HttpRequest.BodyPublishers.ofString(body(messages)));
        if (!to.secret().isEmpty()) request.header("Authorization", to.secret());
        HttpResponse<Void> response = exchange(request.build());
        int status = response.statusCode();
        if (status / 100 == 2) return;
        if (status == HttpURLConnection.HTTP_ENTITY_TOO_LARGE)
            throw new TooLarge(
                    to
                            + " refuses a request of "
                            + body(messages).getBytes(StandardCharsets.UTF_8).length
                            + " bytes for "
                            + messages.getFirst().topic()
                            + " with status 413; raise its limit");
        boolean mayPass = status >= 500 || List.of(408, 425, 429).contains(status);
        Duration wait =
                response.headers()
                        .firstValue("Retry-After")
                        .map(JdkHttpCaller::retryAfter)
                        .orElse(Duration.ZERO);
        throw new Failure(
                new JobNote(to + " answers with status " + status, !mayPass),
                Collections.min(List.of(wait, MAX_RETRY_AFTER)));
    }

    private HttpResponse<Void> exchange(HttpRequest request) {
        try {
            return Objects.requireNonNull(client)
                    .sendAsync(request, HttpResponse.BodyHandlers.discarding())
                    .orTimeout(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                    .join();
        } catch (CompletionException failure) {
            HttpAnswer why = JdkHttpCaller.failure(failure, to.toString(), TIMEOUT);
            throw new Failure(
                    why instanceof HttpAnswer.NotSent(String reason)
                            ? reason
                            : ((HttpAnswer.Unknown) why).reason());
        }
    }

    private static String body(List<SinkMessage> messages) {
        StringJoiner body =
                new StringJoiner(",", "{\"payload\":[", "],\"length\":" + messages.size() + "}");
        for (SinkMessage each : messages)
            body.add(
                    "{\"topic\":\""
                            + each.topic()
                            + "\",\"key\":"
                            + each.key()
                            + ",\"value\":"
                            + each.value()
                            + "}");
        return body.toString();
    }

    @Override
    public void close() {
        if (client != null) client.shutdownNow();
        client = null;
    }
}
