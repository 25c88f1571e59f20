package io.capstan.core.compat;

import io.capstan.core.field.Fields;
import io.capstan.core.format.Feature;
import io.capstan.core.request.ErrorCategory;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Refusal;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Releases before 0.5 send and expect the facts of a refusal as fixed words in its message. So
/// those words never change.
public final class RefusalWords {
    private record Sentence(ErrorCode code, Refusal.Reason reason, Pattern words) {}

    private static final Pattern RETRY_AFTER = Pattern.compile("(?s).*; retry_after=(\\d{1,8})ms");
    private static final Pattern STEP = Pattern.compile("step ([\\w-]+): ");
    private static final Pattern REFERENCE = Pattern.compile("\\$\\{[^}]+}");
    private static final List<Sentence> SENTENCES =
            List.of(
                    new Sentence(
                            ErrorCode.UNKNOWN_TABLE,
                            Refusal.Reason.TABLE_REPLACED,
                            Pattern.compile(
                                    "table '([^']*)' was replaced by a copy with another policy")),
                    new Sentence(
                            ErrorCode.LEVEL_UNAVAILABLE,
                            Refusal.Reason.VERSIONS_GONE,
                            Pattern.compile("(\\S+) no longer has the versions")),
                    new Sentence(
                            ErrorCode.TRANSFER_REFUSED,
                            Refusal.Reason.ALREADY_LEADER,
                            Pattern.compile("(\\S+) leads shard \\S+ already")));

    private RefusalWords() {}

    /// The outcome as all nodes of a cluster at this version can read it.
    public static NodeOutcome toSend(NodeOutcome outcome, long version) {
        return version >= Feature.TAGGED_FIELDS.since()
                ? outcome
                : NodeOutcome.mapRefusal(outcome, refusal -> refusal.withFields(Fields.NONE));
    }

    /// The outcome that a sender at this version has meant.
    public static NodeOutcome received(NodeOutcome outcome, long version) {
        return version >= Feature.TAGGED_FIELDS.since()
                ? outcome
                : NodeOutcome.mapRefusal(outcome, RefusalWords::withFields);
    }

    /// Words count only under their code: other refusals quote keys, which may look like anything.
    public static Refusal withFields(Refusal refusal) {
        if (refusal.code() == ErrorCode.INVALID_SAGA) return withPlaceInSaga(refusal);
        Matcher time = RETRY_AFTER.matcher(refusal.message());
        if (refusal.code().category() == ErrorCategory.OVERLOADED && time.lookingAt())
            return refusal.withFields(
                    refusal.fields()
                            .with(Refusal.RETRY_AFTER_MILLIS, Long.parseLong(time.group(1))));
        for (Sentence sentence : SENTENCES) {
            if (sentence.code != refusal.code()) continue;
            Matcher words = sentence.words.matcher(refusal.message());
            if (words.find()) return refusal.because(sentence.reason, words.group(1));
        }
        return refusal;
    }

    private static Refusal withPlaceInSaga(Refusal refusal) {
        Matcher step = STEP.matcher(refusal.message());
        if (!step.find()) return refusal;
        Fields place = refusal.fields().with(Refusal.SAGA_STEP, step.group(1));
        if (refusal.message().contains("its compensation"))
            place = place.with(Refusal.IN_COMPENSATION, true);
        Matcher reference = REFERENCE.matcher(refusal.message());
        return refusal.withFields(
                reference.find() ? place.with(Refusal.SAGA_REFERENCE, reference.group()) : place);
    }
}
