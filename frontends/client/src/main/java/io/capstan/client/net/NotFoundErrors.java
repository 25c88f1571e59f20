package io.capstan.client.net;

import io.capstan.core.consistency.Suggestion;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.Refusal;
import io.capstan.core.request.RequestLimits;
import java.util.List;

/// The errors for unknown tables and nodes, with a suggestion of a similar name.
final class NotFoundErrors {
    private NotFoundErrors() {}

    /// `isFallback`: the catalog was read at a weaker level than was asked for, and may be old. It
    /// then proves nothing about a name that a table can have.
    static CapstanException table(String name, List<String> known, boolean isFallback) {
        if (isFallback && RequestLimits.nameRefusal(name).isEmpty())
            return CapstanException.refused(
                    ErrorCode.NO_LEADER,
                    "cannot tell whether table '"
                            + name
                            + "' exists: the catalog's leader did not answer, and a copy that may"
                            + " be old lacks the table; retry, or use another node");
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
