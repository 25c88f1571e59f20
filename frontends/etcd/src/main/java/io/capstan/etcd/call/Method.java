package io.capstan.etcd.call;

/// One method of a service.
///
/// @param path its path in gRPC, such as `/etcdserverpb.KV/Range`
/// @param jsonPaths its paths after `/v3/`
/// @param open begins a call, and returns what gets its requests
public record Method<Q extends Record>(
        String path, List<String> jsonPaths, Class<Q> request, Class<? extends Record> response, Shape shape,
        Function<Call, Receiver<Q>> open) {
    public enum Shape {
        UNARY,
        STREAMED_ANSWER,
        BOTH_STREAMED
    }

    /// Gets the requests of one call. It may throw [StatusException].
    public interface Receiver<Q> {
        void request(Q request, Bytes encoded);

        /// The client will send no more.
        default void end() {}
    }

    /// Answers a call with one request.
    public interface Handler<Q> {
        void handle(Call call, Q request, Bytes encoded);
    }

    public String name() {
        return path.substring(path.lastIndexOf('/') + 1);
    }
}
