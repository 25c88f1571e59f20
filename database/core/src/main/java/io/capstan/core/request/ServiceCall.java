package io.capstan.core.request;

import io.capstan.core.Bytes;
import io.capstan.core.Internal;
import io.capstan.core.format.Feature;

/// A request for code that runs beside the node. The node only passes `body` on. The answer is
/// [Result.Rows].
@Internal
public record ServiceCall(Service service, Bytes body) implements NodeOperation {
    public enum Service {
        SAGAS(1, Feature.SAGAS, "a saga"),
        STANDING_JOBS(2, Feature.STANDING_JOBS, "a sink or a scheduled backup");

        public final int number;
        public final Feature feature;

        /// What it runs, for people.
        public final String subject;

        Service(int number, Feature feature, String subject) {
            this.number = number;
            this.feature = feature;
            this.subject = subject;
        }
    }

    /// The body may have credentials.
    @Override
    public String toString() {
        return "ServiceCall[service=" + service + "]";
    }
}
