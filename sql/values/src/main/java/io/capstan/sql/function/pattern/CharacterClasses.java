package io.capstan.sql.function.pattern;

import java.util.HexFormat;
import java.util.List;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/// The named sets of characters and boundaries in regular expressions.
enum CharacterClasses {
    ASCII,
    UNICODE;

    boolean knows(int c) {
        return this == UNICODE || c < 0x80;
    }

    /// As in `[[:alpha:]]`.
    IntPredicate named(String name) {
        return inUnicode(name).and(this::knows);
    }

    private IntPredicate inUnicode(String name) {
        return switch (name) {
            case "alpha" -> Character::isLetter;
            case "digit" -> c -> c >= '0' && c <= '9';
            case "alnum" -> Character::isLetterOrDigit;
            case "word" -> this::isWord;
            case "upper" -> Character::isUpperCase;
            case "lower" -> Character::isLowerCase;
            case "space" -> Character::isWhitespace;
            case "blank" -> c -> c == ' ' || c == '\t';
            case "xdigit" -> HexFormat::isHexDigit;
            case "ascii" -> c -> c < 0x80;
            case "cntrl" -> Character::isISOControl;
            case "print" -> named("cntrl").negate();
            case "graph" -> named("print").and(named("space").negate());
            case "punct" -> named("graph").and(named("alnum").negate());
            default -> throw RegexParser.invalid("invalid character class");
        };
    }

    /// The set that a backslash and this letter stand for, if any.
    @Nullable IntPredicate escaped(int letter) {
        return switch (letter) {
            case 'd' -> named("digit");
            case 's' -> named("space");
            case 'w' -> named("word");
            case 'D' -> named("digit").negate();
            case 'S' -> named("space").negate();
            case 'W' -> named("word").negate();
            default -> null;
        };
    }

    RegexNode.@Nullable Boundary boundary(int letter) {
        return switch (letter) {
            case 'A' -> (before, _) -> before < 0;
            case 'Z' -> (_, after) -> after < 0;
            case 'm' -> (before, after) -> !isWord(before) && isWord(after);
            case 'M' -> (before, after) -> isWord(before) && !isWord(after);
            case 'y' -> (before, after) -> isWord(before) != isWord(after);
            case 'Y' -> (before, after) -> isWord(before) == isWord(after);
            default -> null;
        };
    }

    static IntPredicate union(List<IntPredicate> sets) {
        return c -> {
            for (IntPredicate set : sets) {
                if (set.test(c)) return true;
            }
            return false;
        };
    }

    private boolean isWord(int c) {
        return c == '_' || (knows(c) && Character.isLetterOrDigit(c));
    }
}
