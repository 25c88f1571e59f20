package io.capstan.serving.http;

import io.capstan.core.Bytes;
import java.util.List;
import java.util.function.Consumer;

/// Collects the body of a request for [HttpExchange#readAll].
final class WholeBody implements HttpExchange.BodyListener {
    private final HttpExchange exchange;
    private final int maxBytes;
    private final Consumer<Bytes> then;
    private final Runnable tooLarge;
    private final PartBuffer body;
    private boolean isRefused;

    WholeBody(HttpExchange exchange, int maxBytes, Consumer<Bytes> then, Runnable tooLarge) {
        this.exchange = exchange;
        this.maxBytes = maxBytes;
        this.then = then;
        this.tooLarge = tooLarge;
        body = new PartBuffer(exchange);
    }

    /// 0 if the request does not say.
    static long announcedBytes(HttpExchange exchange) {
        String length = exchange.header("content-length");
        try {
            return length == null ? 0 : Long.parseLong(length);
        } catch (NumberFormatException _) {
            return 0;
        }
    }

    @Override
    public void data(Bytes part) {
        if (isRefused) return;
        if (part.length() > maxBytes - body.length()) {
            isRefused = true;
            tooLarge.run();
        } else if (!body.add(part, maxBytes)) {
            isRefused = true;
            exchange.respond(
                    503,
                    List.of(),
                    Bytes.utf8("the node has no memory for this request now; retry later\n"));
        }
    }

    @Override
    public void end() {
        if (!isRefused) then.accept(body.take());
    }
}
