package io.capstan.server.sink;

import io.capstan.core.catalog.StandingJob;
import io.capstan.sqlstore.sink.SinkMessage;
import io.capstan.sqlstore.sink.SinkTarget;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.StringJoiner;

/// Posts each batch as JSON. It ignores the body of the answer.
final class WebhookTarget implements SinkTarget {
    private final SinkHttpClient http;
    private final StandingJob job;

    WebhookTarget(SinkHttpClient http, StandingJob job) {
        this.http = http;
        this.job = job;
    }

    @Override
    public void open() {
        http.open();
    }

    @Override
    public Optional<Duration> unfencedTime() {
        return Optional.of(SinkHttpClient.TIMEOUT);
    }

    @Override
    public void send(long batchNumber, List<SinkMessage> messages) {
        HttpRequest.Builder request =
                http.request("POST", "", body(messages))
                        .header("Capstan-Sink", job.name())
                        .header(
                                "Capstan-Sequence",
                                String.format(Locale.ROOT, "%016d-%012d", job.run(), batchNumber));
        HttpResponse<Void> response =
                http.exchange(request, HttpResponse.BodyHandlers.discarding());
        if (response.statusCode() / 100 != 2)
            throw http.failure(response, messages.getFirst().topic(), "");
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
        http.close();
    }
}
