package io.capstan.lua.library;

import static io.capstan.lua.value.Nil.NIL;

import io.capstan.lua.value.Budget;
import io.capstan.lua.value.LuaError;
import io.capstan.lua.value.Table;
import io.capstan.lua.value.TextBuffer;
import io.capstan.lua.value.Values;
import io.capstan.lua.vm.Arguments;
import io.capstan.lua.vm.Builtin;
import io.capstan.lua.vm.LuaFunction;

/// The functions of `string` that take a pattern: `find`, `match`, `gmatch` and `gsub`.
final class Searching {
    private static final String SPECIAL = "^$*+?.([%-";

    /// The bytes that a plain search pays for at a time.
    private static final int WINDOW_BYTES = 64;

    private Searching() {}

    static Object find(Arguments args) {
        String subject = args.string(1);
        String pattern = args.string(2);
        if (!Values.isTrue(args.get(4)) && hasSpecial(pattern, args.budget()))
            return search(args, true);
        int start = indexOf(subject, pattern, start(args, subject), args.budget());
        return start < 0 ? NIL : Builtin.results(start + 1.0, (double) (start + pattern.length()));
    }

    static Object match(Arguments args) {
        return search(args, false);
    }

    private static Object search(Arguments args, boolean withPositions) {
        String subject = args.string(1);
        String pattern = args.string(2);
        var matcher = new PatternMatcher(subject, pattern, args.budget());
        boolean anchored = pattern.startsWith("^");
        for (int start = start(args, subject); start <= subject.length(); start++) {
            int end = matcher.matchAt(start, anchored ? 1 : 0);
            if (end != PatternMatcher.NO_MATCH) {
                Object[] captures = matcher.captures(start, end, !withPositions);
                return withPositions ? withPositions(start, end, captures) : captures;
            }
            if (anchored) break;
        }
        return NIL;
    }

    private static Object[] withPositions(int start, int end, Object[] captures) {
        var results = new Object[captures.length + 2];
        results[0] = start + 1.0;
        results[1] = (double) end;
        System.arraycopy(captures, 0, results, 2, captures.length);
        return results;
    }

    private static int start(Arguments args, String subject) {
        return Math.clamp(
                StringLibrary.absolute(args.integer(3, 1), subject) - 1L, 0, subject.length());
    }

    private static boolean hasSpecial(String pattern, Budget budget) {
        budget.steps(pattern.length());
        for (int i = 0; i < pattern.length(); i++) {
            if (SPECIAL.indexOf(pattern.charAt(i)) >= 0) return true;
        }
        return false;
    }

    /// `String.indexOf` can take the product of both lengths, which cannot be charged in advance.
    private static int indexOf(String subject, String word, int from, Budget budget) {
        if (word.isEmpty()) return from;
        int limit = subject.length() - word.length() + 1;
        int at = from;
        while (at < limit) {
            budget.steps(2);
            int windowEnd = Math.min(at + WINDOW_BYTES, limit);
            int candidate = subject.indexOf(word.charAt(0), at, windowEnd);
            if (candidate >= 0) {
                budget.scan(word.length());
                if (subject.startsWith(word, candidate)) return candidate;
            }
            at = candidate < 0 ? windowEnd : candidate + 1;
        }
        return -1;
    }

    static Object matches(Arguments args) {
        String subject = args.string(1);
        args.budget().allocate(8L * PatternMatcher.MAX_CAPTURES);
        var matcher = new PatternMatcher(subject, args.string(2), args.budget());
        return new Builtin(args.budget(), new Matches(matcher, subject.length()));
    }

    /// The iterator of `gmatch`.
    private static final class Matches implements Builtin.Body {
        private final PatternMatcher matcher;
        private final int length;
        private int next;

        Matches(PatternMatcher matcher, int length) {
            this.matcher = matcher;
            this.length = length;
        }

        @Override
        public Object call(Arguments arguments) {
            for (int start = next; start <= length; start++) {
                int end = matcher.matchAt(start, 0);
                if (end == PatternMatcher.NO_MATCH) continue;
                next = Math.max(end, start + 1);
                return matcher.captures(start, end, true);
            }
            return Builtin.NOTHING;
        }
    }

    static Object substitute(Arguments args) {
        String subject = args.string(1);
        String pattern = args.string(2);
        int limit = args.integer(4, Integer.MAX_VALUE);
        Object replacement = replacement(args);
        var matcher = new PatternMatcher(subject, pattern, args.budget());
        var out = new TextBuffer(args.budget());
        boolean anchored = pattern.startsWith("^");
        int count = 0;
        int copied = 0;
        int at = 0;
        while (count < limit && at <= subject.length()) {
            int end = matcher.matchAt(at, anchored ? 1 : 0);
            if (end != PatternMatcher.NO_MATCH) {
                count++;
                out.append(subject, copied, at);
                copied = end;
                if (replacement instanceof String template)
                    expand(template, subject, matcher, at, end, out, args.budget());
                else out.append(compute(args, subject, matcher, at, end));
            }
            if (anchored) break;
            at = Math.max(end, at + 1);
        }
        return Builtin.results(
                out.append(subject, copied, subject.length()).toString(), (double) count);
    }

    private static Object replacement(Arguments args) {
        Object value = args.get(3);
        if (value instanceof Table || value instanceof LuaFunction) return value;
        String template = Values.toText(value, args.budget());
        if (template == null) throw args.bad(3, "string/function/table expected");
        return template;
    }

    private static void expand(
            String template,
            String subject,
            PatternMatcher matcher,
            int start,
            int end,
            TextBuffer out,
            Budget budget) {
        budget.steps(template.length());
        int at = 0;
        while (at < template.length()) {
            char c = template.charAt(at++);
            if (c != '%') {
                out.append(c);
                continue;
            }
            char escaped = at < template.length() ? template.charAt(at++) : '\0';
            if (escaped == '0') out.append(subject, start, end);
            else if (escaped < '1' || escaped > '9') out.append(escaped);
            else out.append(Values.describe(matcher.capture(escaped - '1', start, end), budget));
        }
    }

    /// Asks a table or a function. False and nil keep the match.
    private static String compute(
            Arguments args, String subject, PatternMatcher matcher, int start, int end) {
        Object value =
                args.get(3) instanceof Table table
                        ? args.machine().operations().index(table, matcher.capture(0, start, end))
                        : args.machine()
                                .callForValue(args.get(3), matcher.captures(start, end, true));
        if (!Values.isTrue(value)) return args.budget().substring(subject, start, end);
        String text = Values.toText(value, args.budget());
        if (text == null)
            throw LuaError.library("invalid replacement value (a " + Values.typeName(value) + ")");
        return text;
    }
}
