package io.capstan.serving.http;

import io.capstan.core.Bytes;
import io.capstan.serving.access.RemoteClient;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// One request and its response. Both may be streamed, at the same time. Only for the event loop.
///
/// After the response has ended or the client has left, all calls do nothing, and the rest of the
/// request is discarded.
public interface HttpExchange {
    /// Gets the body of a request.
    interface BodyListener {
        void data(Bytes part);

        void end();
    }

    String method();

    /// As sent, without the query.
    String path();

    /// As sent, without the `?`; empty if there is none.
    String query();

    /// The first value of a field, by its name in lower case. HTTP/2's `:authority` is `host`.
    @Nullable String header(String name);

    List<Header> headers();

    boolean isHttp2();

    RemoteClient client();

    /// Call it, or [#readAll], before `handle` returns; otherwise the body is discarded.
    void readBody(BodyListener listener);

    /// While paused the client is slowed down. What it has sent already may still arrive.
    void pauseBody(boolean isPaused);

    /// Takes credit from the memory that all connections share, for a request that is being
    /// collected. False if too little is left. What is still held at the end is returned.
    boolean reserve(int bytes);

    void release(int bytes);

    /// The whole response. Its length is added.
    void respond(int status, List<Header> headers, Bytes body);

    /// Begins a streamed response.
    void start(int status, List<Header> headers);

    /// Never blocks or drops. A client that lags by too much or for too long is disconnected, so a
    /// stream should write only while [#isWritable].
    void write(Bytes part);

    /// Ends a streamed response.
    void end(List<Header> trailers);

    boolean isWritable();

    /// The listener runs whenever [#isWritable] has become true again.
    void onWritable(Runnable listener);

    /// The listener runs if the exchange ends before its response has: the client has left or
    /// cancelled it, or the node has closed the connection.
    void onAbort(Runnable listener);

    /// Ends the exchange without a complete response.
    void abort();

    /// Collects the body. `tooLarge` runs instead of `then` if it has more than `maxBytes`. If the
    /// node has no memory for it, the client gets status 503.
    default void readAll(int maxBytes, Consumer<Bytes> then, Runnable tooLarge) {
        if (WholeBody.announcedBytes(this) > maxBytes) tooLarge.run();
        else readBody(new WholeBody(this, maxBytes, then, tooLarge));
    }
}
