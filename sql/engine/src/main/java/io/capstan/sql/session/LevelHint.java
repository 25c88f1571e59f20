package io.capstan.sql.session;

import io.capstan.core.consistency.LevelChoice;
import io.capstan.core.consistency.ParseResult;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Reads the level in `/*+ consistency(bounded(5s) else eventual) */`. Hints for other databases
/// are ignored.
final class LevelHint {
    private static final Pattern START = Pattern.compile("(?i)\\bconsistency\\s*+\\(");

    private LevelHint() {}

    static @Nullable LevelChoice parse(String hints) {
        if (hints.isEmpty()) return null;
        Matcher start = START.matcher(hints);
        if (!start.find()) return null;
        String levels = hints.substring(start.end(), closingParenthesis(hints, start.end()));
        if (start.find()) throw invalid("a statement can have only one");
        return switch (LevelChoice.parse(levels.replace('\'', ' '))) {
            case ParseResult.Value<LevelChoice>(LevelChoice choice) -> choice;
            case ParseResult.Invalid<LevelChoice>(String why) -> throw invalid(why);
        };
    }

    private static int closingParenthesis(String text, int from) {
        for (int at = from, open = 1; at < text.length(); at++) {
            if (text.charAt(at) == '(') open++;
            if (text.charAt(at) == ')' && --open == 0) return at;
        }
        throw invalid("a parenthesis is not closed");
    }

    private static SqlException invalid(String why) {
        return new SqlException(
                SqlState.INVALID_PARAMETER_VALUE, "invalid consistency hint: " + why);
    }
}
