package io.capstan.postgres;

import java.util.regex.Pattern;

/// Tells by its text, without parsing it, whether a statement ends waits or helps to find them.
/// This only decides who goes first in a full pool, so a wrong guess changes no answer.
final class UrgentStatements {
    /// Only so much of a text is looked at.
    private static final int MAX_CHARACTERS = 500;

    private static final Pattern ENDS_TRANSACTION =
            Pattern.compile(
                    "(?is)(?:\\s++|/\\*.*?\\*/|--[^\\n]*+)*+(?:commit|end|rollback|abort)\\b");
    private static final Pattern CONCERNS_SESSIONS =
            Pattern.compile(
                    "(?i)pg_(?:terminate_backend|cancel_backend|advisory_unlock|stat_activity|locks)");

    private UrgentStatements() {}

    static boolean includes(String text) {
        String start = startOf(text);
        return ENDS_TRANSACTION.matcher(start).lookingAt()
                || ((start.contains("pg_") || start.contains("PG_"))
                        && CONCERNS_SESSIONS.matcher(start).find());
    }

    static String startOf(String text) {
        return text.substring(0, Math.min(text.length(), MAX_CHARACTERS));
    }
}
