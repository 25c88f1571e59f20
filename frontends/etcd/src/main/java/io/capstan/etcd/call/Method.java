package io.capstan.etcd.call;

import io.capstan.core.Bytes;
import java.util.function.Function;

/// One method of a service.
///
/// @param open begins a call, and returns what gets its requests
public record Method<Q extends Record>(
        String service,
        String name,
        Class<Q> request,
        Class<? extends Record> response,
        Shape shape,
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
}
