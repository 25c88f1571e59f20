package io.capstan.sql.function.pattern;

import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;

/// The option letters of a regular expression. A later letter overrides an earlier one.
record RegexFlags(String letters, boolean knowsOnlyAscii) {
    RegexFlags(String letters) {
        this(letters, false);
    }

    RegexFlags {
        for (int i = 0; i < letters.length(); i++) {
            char letter = letters.charAt(i);

            if ("gicnmpwsxtqbe".indexOf(letter) < 0)
                throw new SqlException(
                        SqlState.INVALID_PARAMETER_VALUE,
                        "invalid regular expression option: \"" + letter + "\"");
        }
        letters = withoutRepeats(letters);
    }

    boolean isGlobal() {
        return isOn("g", "");
    }

    boolean ignoresCase() {
        return isOn("i", "c");
    }

    boolean isLiteral() {
        return isOn("q", "be");
    }

    boolean isBasic() {
        return isOn("b", "eq");
    }

    boolean isExtended() {
        return isOn("e", "bq");
    }

    boolean ignoresSpaces() {
        return isOn("x", "t");
    }

    boolean dotSkipsNewlines() {
        return isOn("nmp", "sw");
    }

    boolean anchorsMatchLines() {
        return isOn("nmw", "sp");
    }

    private boolean isOn(String on, String off) {
        for (int i = letters.length() - 1; i >= 0; i--) {
            if (on.indexOf(letters.charAt(i)) >= 0) return true;
            if (off.indexOf(letters.charAt(i)) >= 0) return false;
        }
        return false;
    }

    private static String withoutRepeats(String letters) {
        var out = new StringBuilder();
        for (int i = 0; i < letters.length(); i++) {
            if (letters.indexOf(letters.charAt(i), i + 1) < 0) out.append(letters.charAt(i));
        }
        return out.toString();
    }
}
