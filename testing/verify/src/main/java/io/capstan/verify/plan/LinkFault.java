package io.capstan.verify.plan;

/// A fault of a link: what happens to its bytes.
public sealed interface LinkFault {
    /// Nothing arrives and no error is reported, as with lost packets. The bytes arrive after the
    /// link is restored.
    record Stall() implements LinkFault {}

    /// Connections are closed, and new ones are refused.
    record Refusal() implements LinkFault {}

    /// All bytes are delayed by this time.
    record Delay(int millis) implements LinkFault {}

    /// The bandwidth is limited.
    record RateLimit(int bytesPerSecond) implements LinkFault {}

    /// In words, for reports.
    default String description() {
        return switch (this) {
            case Stall _ -> "silent";
            case Refusal _ -> "refusing";
            case Delay(int millis) -> millis + " ms late";
            case RateLimit(int bytes) -> (bytes >> 10) + " KiB a second";
        };
    }
}
