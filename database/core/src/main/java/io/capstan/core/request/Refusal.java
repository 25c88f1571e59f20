package io.capstan.core.request;

import io.capstan.core.Internal;
import io.capstan.core.field.Field;
import io.capstan.core.field.Fields;
import java.time.Duration;
import java.util.Optional;

/// The request certainly had no effect. The message tells people what happened, to what, and what
/// to do. Code reads only the code and the fields.
@Internal
public record Refusal(ErrorCode code, String message, Fields fields) implements NodeOutcome {
    public static final Field<Long> RETRY_AFTER_MILLIS = Field.ofNumber(1);
    private static final Field<Long> REASON = Field.ofNumber(2);
    private static final Field<String> SUBJECT = Field.ofText(3);
    private static final Field<Boolean> FINAL = Field.ofFlag(4);

    /// These three say what is wrong in a saga: the step, whether in its compensation, and which
    /// reference.
    public static final Field<String> SAGA_STEP = Field.ofText(5);

    public static final Field<Boolean> IN_COMPENSATION = Field.ofFlag(6);
    public static final Field<String> SAGA_REFERENCE = Field.ofText(7);

    /// Tells apart refusals that share a code. One of a later release reads as [#NONE].
    public enum Reason {
        /// The code says all.
        NONE(0),
        /// The subject is the table's name.
        TABLE_REPLACED(1),
        /// The subject is the shard.
        VERSIONS_GONE(2),
        STALE_SNAPSHOT(3),
        /// The subject is the replica.
        ALREADY_LEADER(4),
        /// The subject is a similar name that exists.
        MISSPELLED(5),
        /// The request needs nodes that have been silent for longer than an election takes.
        NODES_ABSENT(6);

        private final long number;

        Reason(long number) {
            this.number = number;
        }
    }

    public Refusal(ErrorCode code, String message) {
        this(code, message, Fields.NONE);
    }

    /// The result of a check that refuses.
    public static Optional<Refusal> refused(ErrorCode code, String message) {
        return Optional.of(new Refusal(code, message));
    }

    public Reason reason() {
        long number = fields.get(REASON).orElse(0L);
        for (Reason reason : Reason.values()) if (reason.number == number) return reason;
        return Reason.NONE;
    }

    /// What the reason is about, or empty.
    public String subject() {
        return fields.get(SUBJECT).orElse("");
    }

    public Optional<Duration> retryAfter() {
        return fields.get(RETRY_AFTER_MILLIS).map(Refusal::bounded).map(Duration::ofMillis);
    }

    /// Whether it answers the request, whatever became of other attempts.
    public boolean isFinal() {
        return fields.has(FINAL);
    }

    public Refusal because(Reason reason, String subject) {
        return withFields(fields.with(REASON, reason.number).with(SUBJECT, subject));
    }

    /// The time is rounded into 1 ms to a day.
    public static Refusal withRetryAfter(Refusal refused, long millis) {
        long wait = bounded(millis);
        return new Refusal(
                refused.code,
                refused.message + "; retry_after=" + wait + "ms",
                refused.fields.with(RETRY_AFTER_MILLIS, wait));
    }

    private static long bounded(long millis) {
        return Math.clamp(millis, 1, RequestLimits.MAX_LIFE.toMillis());
    }

    /// For a request that is safe to repeat: makes a refusal [final][#isFinal] unless it invites a
    /// retry.
    public static NodeOutcome asFinal(NodeOutcome outcome) {
        return outcome instanceof Refusal refusal && refusal.code.retry() != ErrorCode.Retry.SAFE
                ? refusal.withFields(refusal.fields.with(FINAL, true))
                : outcome;
    }

    public Refusal withMessage(String other) {
        return new Refusal(code, other, fields);
    }

    public Refusal withFields(Fields other) {
        return new Refusal(code, message, other);
    }

    @Override
    public String toString() {
        return "Refused[code=" + code + ", message=" + message + fields.asLastComponent() + "]";
    }
}
