package io.capstan.core.planted;

import io.capstan.client.net.CapstanException;
import io.capstan.core.catalog.Job;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Refusal;
import io.capstan.sql.error.SqlException;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;

/// Each method whose name begins with `by` takes a fact from the text of an error.
public final class PlantedTextSearches {
    private static final Pattern WAIT = Pattern.compile("(\\d+)ms");

    private PlantedTextSearches() {}

    static boolean byCall(SqlException error) {
        return error.getMessage().contains("value for enum");
    }

    static boolean byVariable(CapstanException failure) {
        String text = String.valueOf(failure.getMessage());
        String lower = failure.isUnknown() ? "" : (text + ".").toLowerCase(Locale.ROOT);
        return lower.startsWith("cap");
    }

    static boolean byRegex(Refusal refusal) {
        return WAIT.matcher(refusal.message()).find();
    }

    static boolean byRecordPattern(Outcome outcome) {
        return outcome instanceof Outcome.Refused(var _, String why) && why.equals("busy");
    }

    static boolean byOtherMethod(Job job) {
        return isBlocked(job.detail());
    }

    static boolean byLambda(Optional<Refusal> refusal) {
        return refusal.map(Refusal::message).filter(text -> text.endsWith("?")).isPresent();
    }

    static String onlyQuotes(Refusal refusal, String state) {
        return isBlocked(state) ? "blocked: " + refusal.message() : state;
    }

    private static boolean isBlocked(String text) {
        return text.startsWith("blocked");
    }
}
