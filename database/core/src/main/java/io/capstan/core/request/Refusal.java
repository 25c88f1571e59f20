package io.capstan.core.request;

import io.capstan.core.Internal;
import java.time.Duration;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The fields of a refusal. `subject` is what its reason is about, or empty.
///
/// This is the only class that reads a refusal's text. Earlier releases send and expect the fields
/// as fixed words in it, and [Outcome.Refused] has no other room, so those words never change.
@Internal
public record Refusal(
        ErrorCode code, Reason reason, String subject, Optional<Duration> retryAfter) {
    private static final Pattern RETRY_AFTER = Pattern.compile("(?s).*; retry_after=(\\d{1,8})ms");

    /// Tells apart refusals that share a code, because released clients cannot decode a new one.
    public enum Reason {
        TABLE_REPLACED(
                ErrorCode.UNKNOWN_TABLE,
                "table '([^']*)' was replaced by a copy with another policy"),
        VERSIONS_GONE(ErrorCode.LEVEL_UNAVAILABLE, "(\\S+) no longer has the versions"),
        /// It never leaves the client, so it needs no words.
        STALE_SNAPSHOT(null, ""),

        ALREADY_LEADER(ErrorCode.TRANSFER_REFUSED, "(\\S+) leads shard \\S+ already"),
        /// The code says all.
        NONE(null, "");

        private final @Nullable ErrorCode code;
        private final Pattern words;

        Reason(@Nullable ErrorCode code, String words) {
            this.code = code;
            this.words = Pattern.compile(words);
        }
    }

    /// Words count only under their code: other refusals quote keys, which may look like anything.
    public static Refusal of(Outcome.Refused refused) {
        ErrorCode code = refused.code();
        Matcher time = RETRY_AFTER.matcher(refused.message());
        Optional<Duration> wait = Optional.empty();
        if (code.category() == ErrorCategory.OVERLOADED && time.lookingAt())
            wait = Optional.of(Duration.ofMillis(Long.parseLong(time.group(1))));
        for (Reason reason : Reason.values()) {
            if (reason.code != code) continue;
            Matcher words = reason.words.matcher(refused.message());
            if (words.find())
                return new Refusal(
                        code, reason, words.groupCount() > 0 ? words.group(1) : "", wait);
        }
        return new Refusal(code, Reason.NONE, "", wait);
    }

    /// The result of a check that refuses.
    public static Optional<Outcome.Refused> refused(ErrorCode code, String message) {
        return Optional.of(new Outcome.Refused(code, message));
    }

    /// The time is rounded into 1 ms to a day.
    public static Outcome.Refused withRetryAfter(Outcome.Refused refused, long millis) {
        long wait = Math.clamp(millis, 1, RequestLimits.MAX_LIFE.toMillis());
        return new Outcome.Refused(
                refused.code(), refused.message() + "; retry_after=" + wait + "ms");
    }
}
