package io.capstan.lua.library;

import io.capstan.lua.value.Budget;
import io.capstan.lua.value.LuaError;

/// Matches a pattern against a subject by backtracking, and charges for every byte that it reads.
///
/// It recurses once for each capture and each repeated item of the pattern, never for the bytes of
/// the subject. Lua 5.1 reference manual 5.4.1.
final class PatternMatcher {
    static final int NO_MATCH = -1;

    /// The depth of that recursion. More is the Lua error "pattern too complex".
    static final int MAX_DEPTH = 100;

    /// More is the Lua error "too many captures".
    static final int MAX_CAPTURES = 32;

    private static final int OPEN = -1;
    private static final int POSITION = -2;

    private final String subject;
    private final String pattern;
    private final Budget budget;
    private final int[] starts = new int[MAX_CAPTURES];

    /// A length, or [#OPEN], or [#POSITION].
    private final int[] lengths = new int[MAX_CAPTURES];

    private int captures;

    PatternMatcher(String subject, String pattern, Budget budget) {
        budget.steps(8);
        this.subject = subject;
        this.pattern = pattern;
        this.budget = budget;
    }

    /// Matches the pattern from `item` on at exactly `start`, and returns where the match ends.
    int matchAt(int start, int item) {
        captures = 0;
        return match(start, item, 0);
    }

    /// The captures of the last match; without any, the whole match if `orWhole`.
    Object[] captures(int start, int end, boolean orWhole) {
        var values = new Object[captures == 0 && orWhole ? 1 : captures];
        for (int i = 0; i < values.length; i++) values[i] = capture(i, start, end);
        return values;
    }

    Object capture(int index, int start, int end) {
        if (index >= captures) {
            if (index > 0) throw LuaError.library("invalid capture index");
            return budget.substring(subject, start, end);
        }
        if (lengths[index] == OPEN) throw LuaError.library("unfinished capture");
        if (lengths[index] == POSITION) return starts[index] + 1.0;
        return budget.substring(subject, starts[index], starts[index] + lengths[index]);
    }

    private int match(int start, int firstItem, int depth) {
        if (depth > MAX_DEPTH) throw LuaError.library("pattern too complex");
        int at = start;
        int item = firstItem;
        while (at != NO_MATCH) {
            budget.step();
            if (item == pattern.length()) return at;
            char c = pattern.charAt(item);
            char escaped = c == '%' ? patternAt(item + 1) : '\0';
            if (c == '(') return openCapture(at, item + 1, depth + 1);
            if (c == ')') return closeCapture(at, item + 1, depth + 1);
            if (c == '$' && item + 1 == pattern.length())
                return at == subject.length() ? at : NO_MATCH;
            if (escaped == 'b') {
                at = balanced(at, item + 2);
                item += 4;
            } else if (escaped == 'f') {
                if (patternAt(item + 2) != '[')
                    throw LuaError.library("missing '[' after '%f' in pattern");
                int end = CharacterClass.end(pattern, item + 2, budget);
                if (!isFrontier(at, item + 2, end)) return NO_MATCH;
                item = end;
            } else if (escaped >= '0' && escaped <= '9') {
                at = backReference(at, escaped - '1');
                item += 2;
            } else {
                int end = CharacterClass.end(pattern, item, budget);
                char suffix = patternAt(end);
                if (suffix == '-') return shortest(at, item, end, depth + 1);
                if (suffix == '*' || suffix == '+' || suffix == '?')
                    return longest(at, item, end, depth + 1);
                at = matchesByte(at, item, end) ? at + 1 : NO_MATCH;
                item = end;
            }
        }
        return NO_MATCH;
    }

    private int longest(int start, int item, int end, int depth) {
        int min = pattern.charAt(end) == '+' ? 1 : 0;
        int max = pattern.charAt(end) == '?' ? 1 : Integer.MAX_VALUE;
        int count = 0;
        while (count < max && matchesByte(start + count, item, end)) count++;
        for (; count >= min; count--) {
            int result = match(start + count, end + 1, depth);
            if (result != NO_MATCH) return result;
        }
        return NO_MATCH;
    }

    private int shortest(int start, int item, int end, int depth) {
        for (int at = start; ; at++) {
            int result = match(at, end + 1, depth);
            if (result != NO_MATCH || !matchesByte(at, item, end)) return result;
        }
    }

    private int openCapture(int at, int item, int depth) {
        if (captures == MAX_CAPTURES) throw LuaError.library("too many captures");
        boolean isPosition = patternAt(item) == ')';
        starts[captures] = at;
        lengths[captures++] = isPosition ? POSITION : OPEN;
        int result = match(at, isPosition ? item + 1 : item, depth);
        if (result == NO_MATCH) captures--;
        return result;
    }

    private int closeCapture(int at, int item, int depth) {
        int index = captures - 1;
        while (index >= 0 && lengths[index] != OPEN) index--;
        if (index < 0) throw LuaError.library("invalid pattern capture");
        lengths[index] = at - starts[index];
        int result = match(at, item, depth);
        if (result == NO_MATCH) lengths[index] = OPEN;
        return result;
    }

    private int backReference(int at, int index) {
        if (index < 0 || index >= captures || lengths[index] == OPEN) {
            throw LuaError.library("invalid capture index");
        }
        int length = lengths[index];
        if (length == POSITION) return NO_MATCH;
        budget.scan(length);
        return subject.regionMatches(at, subject, starts[index], length) ? at + length : NO_MATCH;
    }

    private int balanced(int start, int brackets) {
        if (brackets + 1 >= pattern.length()) throw LuaError.library("unbalanced pattern");
        char opening = pattern.charAt(brackets);
        char closing = pattern.charAt(brackets + 1);
        if (start == subject.length() || subject.charAt(start) != opening) return NO_MATCH;
        int open = 1;
        for (int at = start + 1; at < subject.length(); at++) {
            budget.step();
            if (subject.charAt(at) == closing) open--;
            else if (subject.charAt(at) == opening) open++;
            if (open == 0) return at + 1;
        }
        return NO_MATCH;
    }

    private boolean isFrontier(int at, int set, int end) {
        char before = at == 0 ? '\0' : subject.charAt(at - 1);
        char after = at == subject.length() ? '\0' : subject.charAt(at);
        return !CharacterClass.matches(before, pattern, set, end, budget)
                && CharacterClass.matches(after, pattern, set, end, budget);
    }

    private boolean matchesByte(int at, int item, int end) {
        return at < subject.length()
                && CharacterClass.matches(subject.charAt(at), pattern, item, end, budget);
    }

    private char patternAt(int index) {
        return index < pattern.length() ? pattern.charAt(index) : '\0';
    }
}
