package io.capstan.client.net;

import io.capstan.core.consistency.Suggestion;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.Refusal;
import java.util.List;

/// The errors for unknown tables and nodes, with a suggestion of a similar name.
final class NotFoundErrors {
    private NotFoundErrors() {}

    static CapstanException table(String name, List<String> known) {
        var refusal =
                new Refusal(
                        ErrorCode.UNKNOWN_TABLE,
                        "there is no table '"
                                + name
                                + "'; "
                                + suggestion(name, known, "`capstan table list` shows all tables"));
        return CapstanException.refused(
                Suggestion.closest(name, known)
                        .map(near -> refusal.because(Refusal.Reason.MISSPELLED, near))
                        .orElse(refusal));
    }

    static CapstanException node(String name, List<String> known) {
        return CapstanException.refused(
                ErrorCode.UNKNOWN_NODE,
                "there is no node '"
                        + name
                        + "'; "
                        + suggestion(name, known, "the nodes are " + String.join(", ", known)));
    }

    private static String suggestion(String name, List<String> known, String otherwise) {
        return Suggestion.closest(name, known)
                .map(near -> "did you mean " + near + "?")
                .orElse(otherwise);
    }
}
