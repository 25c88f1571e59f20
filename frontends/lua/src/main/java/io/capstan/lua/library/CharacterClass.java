package io.capstan.lua.library;

import io.capstan.lua.value.Budget;
import io.capstan.lua.value.LuaError;
import io.capstan.lua.value.Numerals;

/// The items of a pattern that match one byte: `.`, `%a`, `[set]` and plain bytes.
final class CharacterClass {
    private CharacterClass() {}

    /// Where the item that begins at `from` ends.
    static int end(String pattern, int from, Budget budget) {
        char first = pattern.charAt(from);
        if (first == '%') {
            if (from + 1 == pattern.length())
                throw LuaError.library("malformed pattern (ends with '%')");
            return from + 2;
        }
        if (first != '[') return from + 1;
        int at = pattern.startsWith("^", from + 1) ? from + 2 : from + 1;
        do { // the first byte of a set may be `]`
            budget.step();
            if (at >= pattern.length()) throw LuaError.library("malformed pattern (missing ']')");
            at += pattern.charAt(at) == '%' ? 2 : 1;
        } while (!pattern.startsWith("]", at));
        return at + 1;
    }

    static boolean matches(char c, String pattern, int from, int end, Budget budget) {
        budget.steps(1 + (end - from) / 4);
        return switch (pattern.charAt(from)) {
            case '.' -> true;
            case '%' -> inNamedClass(c, pattern.charAt(from + 1));
            case '[' ->
                    pattern.charAt(from + 1) == '^'
                            ? !inSet(c, pattern, from + 2, end - 1)
                            : inSet(c, pattern, from + 1, end - 1);
            default -> pattern.charAt(from) == c;
        };
    }

    private static boolean inSet(char c, String pattern, int from, int to) {
        int at = from;
        while (at < to) {
            char item = pattern.charAt(at);
            if (item == '%') {
                if (inNamedClass(c, pattern.charAt(at + 1))) return true;
                at += 2;
            } else if (at + 2 < to && pattern.charAt(at + 1) == '-') {
                if (c >= item && c <= pattern.charAt(at + 2)) return true;
                at += 3;
            } else {
                if (c == item) return true;
                at++;
            }
        }
        return false;
    }

    /// An upper-case name is the complement. A byte that names no class stands for itself.
    private static boolean inNamedClass(char c, char name) {
        boolean complement = name >= 'A' && name <= 'Z';
        return switch (complement ? (char) (name + 32) : name) {
            case 'a' -> complement != Numerals.digit(c, 36) >= 10;
            case 'c' -> complement != (c < ' ' || c == 127);
            case 'd' -> complement != (c >= '0' && c <= '9');
            case 'l' -> complement != (c >= 'a' && c <= 'z');
            case 'p' -> complement != (c > ' ' && c < 127 && Numerals.digit(c, 36) < 0);
            case 's' -> complement != Numerals.isSpace(c);
            case 'u' -> complement != (c >= 'A' && c <= 'Z');
            case 'w' -> complement != Numerals.digit(c, 36) >= 0;
            case 'x' -> complement != Numerals.digit(c, 16) >= 0;
            case 'z' -> complement != (c == 0);
            default -> c == name;
        };
    }
}
