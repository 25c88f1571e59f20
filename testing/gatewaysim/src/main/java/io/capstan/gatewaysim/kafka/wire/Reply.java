package io.capstan.gatewaysim.kafka.wire;

import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.protocol.Errors;

/// The first error in a response, and what else it says.
public record Reply<T>(Errors error, Optional<T> body) {
    private static final List<Errors> RETRIABLE =
            List.of(
                    Errors.NETWORK_EXCEPTION,
                    Errors.REQUEST_TIMED_OUT,
                    Errors.NOT_LEADER_OR_FOLLOWER,
                    Errors.LEADER_NOT_AVAILABLE,
                    Errors.UNKNOWN_TOPIC_OR_PARTITION,
                    Errors.NOT_ENOUGH_REPLICAS,
                    Errors.KAFKA_STORAGE_ERROR,
                    Errors.THROTTLING_QUOTA_EXCEEDED,
                    Errors.NOT_CONTROLLER,
                    Errors.NOT_COORDINATOR,
                    Errors.COORDINATOR_NOT_AVAILABLE,
                    Errors.COORDINATOR_LOAD_IN_PROGRESS,
                    Errors.CONCURRENT_TRANSACTIONS,
                    Errors.UNSTABLE_OFFSET_COMMIT);

    static <T> Reply<T> of(short errorCode, T body) {
        return new Reply<>(Errors.forCode(errorCode), Optional.of(body));
    }

    /// For a response that has nothing but its error.
    static Reply<Boolean> of(short errorCode) {
        return of(errorCode, true);
    }

    /// For a connection that has broken.
    public static <T> Reply<T> none() {
        return new Reply<>(Errors.NETWORK_EXCEPTION, Optional.empty());
    }

    public boolean isOk() {
        return error == Errors.NONE;
    }

    /// Whether Kafka's clients send the same request again.
    public boolean isRetriable() {
        return RETRIABLE.contains(error);
    }

    public T value() {
        return body.orElseThrow();
    }
}
