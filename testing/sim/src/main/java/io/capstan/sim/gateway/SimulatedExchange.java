package io.capstan.sim.gateway;

import io.capstan.core.Bytes;
import io.capstan.serving.access.RemoteClient;
import io.capstan.serving.http.Header;
import io.capstan.serving.http.HttpExchange;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// The gateway's side of an [HttpCall].
final class SimulatedExchange implements HttpExchange {
    private final Link link;
    private final HttpCall call;
    private final RemoteClient client;
    private final String method;
    private final String[] target;
    private final List<Header> headers;
    private final boolean isHttp2;
    private @Nullable BodyListener body;
    private Runnable onWritable = () -> {};
    private Runnable onAbort = () -> {};
    private boolean isEnded;

    SimulatedExchange(
            Link link,
            HttpCall call,
            RemoteClient client,
            String method,
            String target,
            List<Header> headers,
            boolean isHttp2) {
        this.link = link;
        this.call = call;
        this.client = client;
        this.method = method;
        this.target = target.split("\\?", 2);
        this.headers = headers;
        this.isHttp2 = isHttp2;
        link.whenWritable =
                () -> {
                    if (isWritable()) onWritable.run();
                };
        link.whenBrokenAtGateway =
                () -> {
                    if (isEnded) return;
                    isEnded = true;
                    onAbort.run();
                };
    }

    /// Empty for the end of the request.
    void received(Optional<Bytes> part) {
        if (body != null && !isEnded) part.ifPresentOrElse(body::data, body::end);
    }

    @Override
    public String method() {
        return method;
    }

    @Override
    public String path() {
        return target[0];
    }

    @Override
    public String query() {
        return target.length > 1 ? target[1] : "";
    }

    @Override
    public @Nullable String header(String name) {
        for (Header header : headers) if (header.name().equals(name)) return header.value();
        return null;
    }

    @Override
    public List<Header> headers() {
        return headers;
    }

    @Override
    public boolean isHttp2() {
        return isHttp2;
    }

    @Override
    public RemoteClient client() {
        return client;
    }

    @Override
    public void readBody(BodyListener listener) {
        body = listener;
    }

    /// What a simulated client sends is always on its way already.
    @Override
    public void pauseBody(boolean isPaused) {}

    @Override
    public boolean reserve(int bytes) {
        return true;
    }

    @Override
    public void release(int bytes) {}

    @Override
    public void respond(int status, List<Header> fields, Bytes content) {
        start(status, fields);
        write(content);
        end(List.of());
    }

    @Override
    public void start(int status, List<Header> fields) {
        if (!isEnded) link.toClient(0, () -> call.head(status, fields));
    }

    @Override
    public void write(Bytes part) {
        if (!isEnded && !part.isEmpty()) link.toClient(part.length(), () -> call.data(part));
    }

    @Override
    public void end(List<Header> trailers) {
        if (!isEnded) link.toClient(0, () -> call.end(trailers));
        isEnded = true;
    }

    @Override
    public boolean isWritable() {
        return !isEnded && link.isWritable();
    }

    @Override
    public void onWritable(Runnable listener) {
        onWritable = listener;
    }

    @Override
    public void onAbort(Runnable listener) {
        onAbort = listener;
    }

    @Override
    public void abort() {
        if (!isEnded) link.toClient(0, link::cut);
        isEnded = true;
    }
}
