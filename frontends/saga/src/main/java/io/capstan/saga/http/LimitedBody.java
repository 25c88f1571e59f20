package io.capstan.saga.http;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.capstan.client.saga.SagaValue;
import io.capstan.saga.json.JsonValues;
import java.io.ByteArrayOutputStream;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.nio.charset.Charset;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Flow;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Reads the body of an answer as JSON, else as text. An empty one is null, and a too large one
/// absent. The JDK's own limit would fail the call, although its status says what has happened.
final class LimitedBody implements HttpResponse.BodySubscriber<Optional<SagaValue>> {
    /// The rest of a longer body is not read.
    static final int MAX_BYTES = 256 << 10;

    private static final Pattern CHARSET = Pattern.compile("(?i);\\s*charset=\"?([\\w.:+-]+)");

    private final CompletableFuture<Optional<SagaValue>> body = new CompletableFuture<>();
    private final ByteArrayOutputStream received = new ByteArrayOutputStream();
    private Flow.@Nullable Subscription subscription;
    private final Charset charset;

    /// Without a known charset in `contentType`, the body is UTF-8.
    LimitedBody(String contentType) {
        Matcher named = CHARSET.matcher(contentType);
        charset = named.find() ? Charset.forName(named.group(1), UTF_8) : UTF_8;
    }

    @Override
    public CompletionStage<Optional<SagaValue>> getBody() {
        return body;
    }

    @Override
    public void onSubscribe(Flow.Subscription offered) {
        subscription = offered;
        offered.request(Long.MAX_VALUE);
    }

    @Override
    public void onNext(List<ByteBuffer> buffers) {
        if (body.isDone()) return;
        for (ByteBuffer buffer : buffers) {
            byte[] bytes = new byte[buffer.remaining()];
            buffer.get(bytes);
            received.writeBytes(bytes);
        }
        if (received.size() <= MAX_BYTES) return;
        body.complete(Optional.empty());
        Objects.requireNonNull(subscription).cancel();
    }

    @Override
    public void onError(Throwable failure) {
        body.completeExceptionally(failure);
    }

    /// Many servers name one of these two charsets by default, whatever they send. Text that really
    /// is in them is hardly ever valid UTF-8 with another meaning.
    private String text() {
        String utf8 = received.toString(UTF_8);
        boolean isMislabelled =
                List.of(ISO_8859_1, US_ASCII).contains(charset) && utf8.indexOf('\uFFFD') < 0;
        return isMislabelled ? utf8 : received.toString(charset);
    }

    @Override
    public void onComplete() {
        String text = text().replaceFirst("^\uFEFF", "");
        body.complete(
                Optional.of(
                        text.isBlank()
                                ? new SagaValue.Null()
                                : JsonValues.tryParse(text)
                                        .orElseGet(() -> new SagaValue.Text(text))));
    }
}
