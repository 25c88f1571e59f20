package io.capstan.redis.resp;

import io.capstan.core.Bytes;
import java.util.function.LongConsumer;

/// The patterns of `KEYS`, `SCAN` and `PSUBSCRIBE`: `*`, `?`, `[a-c]`, `[^a]` and `\`.
public final class Glob {
    private Glob() {}

    /// A match can take as many steps as the product of both lengths. `spend` hears of them as they
    /// are taken, and may throw.
    public static boolean matches(Bytes pattern, Bytes text, LongConsumer spend) {
        int inPattern = 0;
        int inText = 0;
        int afterStar = -1;
        int starTakesUntil = 0;
        while (inText < text.length()) {
            if (inPattern < pattern.length() && pattern.at(inPattern) == '*') {
                afterStar = ++inPattern;
                starTakesUntil = inText;
                spend.accept(1);
                continue;
            }
            int next = inPattern < pattern.length() ? step(pattern, inPattern, text.at(inText)) : 0;
            spend.accept(Math.max(1, Math.abs(next) - inPattern));
            if (next > 0) {
                inPattern = next;
                inText++;
            } else if (afterStar < 0) {
                return false;
            } else {
                inPattern = afterStar;
                inText = ++starTakesUntil;
            }
        }
        int rest = inPattern;
        while (inPattern < pattern.length() && pattern.at(inPattern) == '*') inPattern++;
        spend.accept(inPattern - rest);
        return inPattern == pattern.length();
    }

    /// What all matching texts begin with.
    public static Bytes prefixOf(Bytes pattern) {
        int length = 0;
        while (length < pattern.length() && "*?[\\".indexOf(pattern.at(length)) < 0) length++;
        return pattern.slice(0, length);
    }

    /// The position after the element that begins `at`; negated if it does not match the byte.
    private static int step(Bytes pattern, int at, byte wanted) {
        byte first = pattern.at(at);
        if (first == '[') return stepInClass(pattern, at + 1, wanted);
        int end = first == '\\' && at + 1 < pattern.length() ? at + 2 : at + 1;
        return first == '?' || pattern.at(end - 1) == wanted ? end : -end;
    }

    private static int stepInClass(Bytes pattern, int from, byte wanted) {
        boolean isNegated = from < pattern.length() && pattern.at(from) == '^';
        boolean isListed = false;
        int at = isNegated ? from + 1 : from;
        for (; at < pattern.length() && pattern.at(at) != ']'; at++) {
            byte one = pattern.at(at);
            byte other = one;
            if (one == '\\' && at + 1 < pattern.length()) one = other = pattern.at(++at);
            else if (at + 2 < pattern.length() && pattern.at(at + 1) == '-')
                other = pattern.at(at += 2);
            isListed |= Math.min(one, other) <= wanted && wanted <= Math.max(one, other);
        }
        int end = Math.min(at + 1, pattern.length());
        return isListed != isNegated ? end : -end;
    }
}
