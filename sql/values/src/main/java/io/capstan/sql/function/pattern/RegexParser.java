package io.capstan.sql.function.pattern;

import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.IntPredicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Parses PostgreSQL's advanced regular expressions. An expression beyond a limit is refused as too
/// complex.
final class RegexParser {
    private static final int MAX_LENGTH = 20_000;
    private static final int MAX_DEPTH = 50;
    private static final int MAX_GROUPS = 100;
    private static final int MAX_COUNT = 255;
    private static final int MAX_REFERENCES = 16;
    private static final Pattern OPTIONS = Pattern.compile("\\(\\?([a-z]++)\\)");
    private static final Pattern COUNTS = Pattern.compile("\\{(\\d{1,9})(,?)(\\d{0,9})}");

    private final String pattern;
    private final RegexFlags flags;
    private int at;
    private int groupCount;
    private int openLookarounds;
    private int referenceCount;
    private final Map<Integer, RegexNode> closedGroups = new TreeMap<>();

    RegexParser(String written, RegexFlags given) {
        if (written.length() > MAX_LENGTH) throw tooComplex();
        String pattern = given.isLiteral() ? written : withoutDirector(written);
        Matcher options = OPTIONS.matcher(pattern);
        boolean hasOptions = !given.isLiteral() && options.lookingAt();
        String body = hasOptions ? pattern.substring(options.end()) : pattern;
        this.flags =
                hasOptions
                        ? new RegexFlags(given.letters() + options.group(1), given.knowsOnlyAscii())
                        : given;
        this.pattern =
                flags.isBasic() || flags.isExtended()
                        ? RegexDialects.advanced(body, flags.isBasic())
                        : body;
    }

    /// `***:` announces an advanced expression, which all are here, and `***=` a literal one.
    private static String withoutDirector(String pattern) {
        if (pattern.startsWith("***=")) return "(?q)" + pattern.substring(4);
        return pattern.startsWith("***:") ? pattern.substring(4) : pattern;
    }

    RegexNode parse() {
        if (flags.isLiteral())
            return new RegexNode.Sequence(pattern.codePoints().mapToObj(this::literal).toList());
        RegexNode root = choice(0);
        if (at < pattern.length()) throw invalid("parentheses () not balanced");
        return root;
    }

    boolean hasBackReferences() {
        return referenceCount > 0;
    }

    int groupCount() {
        return groupCount;
    }

    private RegexNode choice(int depth) {
        if (depth > MAX_DEPTH || groupCount > MAX_GROUPS) throw tooComplex();
        var branches = new ArrayList<>(List.of(sequence(depth)));
        while (accept("|")) branches.add(sequence(depth));
        return branches.size() == 1 ? branches.getFirst() : new RegexNode.Choice(branches);
    }

    private RegexNode sequence(int depth) {
        var parts = new ArrayList<RegexNode>();
        for (skipSpaces();
                at < pattern.length() && peek(0) != '|' && peek(0) != ')';
                skipSpaces()) {
            if (atQuantifier()) throw invalid("quantifier operand invalid");
            RegexNode atom = atom(depth);
            skipSpaces();
            boolean isConstraint =
                    atom instanceof RegexNode.Anchor || atom instanceof RegexNode.Lookaround;
            parts.add(atQuantifier() && !isConstraint ? quantified(atom) : atom);
        }
        return new RegexNode.Sequence(parts);
    }

    private boolean atQuantifier() {
        return "*+?".indexOf(peek(0)) >= 0 || (peek(0) == '{' && Character.isDigit(peek(1)));
    }

    private RegexNode quantified(RegexNode atom) {
        if (accept("*")) return repetition(atom, 0, RegexNode.UNBOUNDED);
        if (accept("+")) return repetition(atom, 1, RegexNode.UNBOUNDED);
        if (accept("?")) return repetition(atom, 0, 1);
        Matcher counts = COUNTS.matcher(pattern).region(at, pattern.length());
        if (!counts.lookingAt()) throw invalid("invalid repetition count(s)");
        at = counts.end();
        int min = Integer.parseInt(counts.group(1));
        int max = counts.group(3).isEmpty() ? min : Integer.parseInt(counts.group(3));
        if (min > max || max > MAX_COUNT) throw invalid("invalid repetition count(s)");
        if (counts.group(2).isEmpty()) {
            accept("?");
            return new RegexNode.Repetition(atom, min, max, null);
        }
        return repetition(atom, min, counts.group().endsWith(",}") ? RegexNode.UNBOUNDED : max);
    }

    private RegexNode repetition(RegexNode atom, int min, int max) {
        return new RegexNode.Repetition(atom, min, max, !accept("?"));
    }

    private RegexNode atom(int depth) {
        int first = next();
        boolean lines = flags.anchorsMatchLines();
        return switch (first) {
            case '(' -> parenthesized(depth + 1);
            case '[' -> {
                if (accept("[:<:]]")) yield escape('m');
                yield accept("[:>:]]") ? escape('M') : brackets();
            }
            case '.' -> anyExcept(_ -> false);
            case '^' ->
                    new RegexNode.Anchor((before, _) -> before < 0 || (lines && before == '\n'));
            case '$' -> new RegexNode.Anchor((_, after) -> after < 0 || (lines && after == '\n'));
            case '\\' -> escape(next());
            default -> literal(first);
        };
    }

    private RegexNode parenthesized(int depth) {
        for (String opening : List.of("?=", "?!", "?<=", "?<!")) {
            if (!accept(opening)) continue;
            openLookarounds++;
            RegexNode body = upToParenthesis(depth);
            openLookarounds--;
            return new RegexNode.Lookaround(body, opening.contains("<"), opening.endsWith("="));
        }
        if (accept("?:") || openLookarounds > 0) return upToParenthesis(depth);
        var group = new RegexNode.Group(++groupCount, upToParenthesis(depth));
        closedGroups.put(group.number(), group);
        return group;
    }

    private RegexNode upToParenthesis(int depth) {
        RegexNode body = choice(depth);
        if (!accept(")")) throw invalid("parentheses () not balanced");
        return body;
    }

    private RegexNode brackets() {
        boolean negated = accept("^");
        var sets = new ArrayList<>(List.of(bracketItem()));
        while (!accept("]")) sets.add(bracketItem());
        IntPredicate set = withCase(CharacterClasses.union(sets));
        return negated ? anyExcept(set) : new RegexNode.OneOf(set);
    }

    private IntPredicate bracketItem() {

        if (accept("[:")) {
            var name = new StringBuilder();
            while (!accept(":]")) name.appendCodePoint(next());
            return classes().named(name.toString());
        }
        IntPredicate escaped = peek(0) == '\\' ? classes().escaped(peek(1)) : null;
        if (escaped == null) return range();
        at += 2;
        return escaped;
    }

    private IntPredicate range() {
        int first = bracketCharacter();
        int last = peek(1) != ']' && accept("-") ? bracketCharacter() : first;
        if (last < first) throw invalid("invalid character range");
        return c -> c >= first && c <= last;
    }

    private int bracketCharacter() {
        for (String mark : List.of(".", "=")) {
            if (!accept("[" + mark)) continue;
            int element = next();
            if (!accept(mark + "]"))
                throw SqlException.unsupported("a named collating element in a regular expression");
            return element;
        }
        return accept("\\") ? escapedCharacter(next()) : next();
    }

    private RegexNode escape(int letter) {
        if (letter >= '1' && letter <= '9' && !atOctal(letter)) return backReference(letter - '0');
        RegexNode.Boundary boundary = classes().boundary(letter);
        if (boundary != null) return new RegexNode.Anchor(boundary);
        IntPredicate set = classes().escaped(letter);
        return set != null ? new RegexNode.OneOf(set) : literal(escapedCharacter(letter));
    }

    private RegexNode backReference(int firstDigit) {
        int twoDigits =
                Character.isDigit(peek(0))
                        ? firstDigit * 10 + Character.digit(peek(0), 10)
                        : Integer.MAX_VALUE;
        if (twoDigits <= groupCount) at++;
        else if (firstDigit < 8 && Character.digit(peek(0), 8) >= 0)
            return literal(firstDigit * 8 + code(8, 1, 1));
        int number = twoDigits <= groupCount ? twoDigits : firstDigit;
        RegexNode group = closedGroups.get(number);
        if (group == null || openLookarounds > 0) throw invalid("invalid backreference number");
        if (++referenceCount > MAX_REFERENCES) throw tooComplex();
        return new RegexNode.BackReference(number, group.outline(), flags.ignoresCase());
    }

    private int escapedCharacter(int letter) {
        if (letter >= 0x80 || !Character.isLetterOrDigit(letter)) return letter;
        if (atOctal(letter)) return (letter - '0') * 64 + code(8, 2, 2);
        int simple = "abBefnrtv".indexOf(letter);
        if (simple >= 0) return "\007\b\\\033\f\n\r\t\013".charAt(simple);
        return switch (letter) {
            case '0' -> code(8, 0, 2);
            case 'x' -> code(16, 1, 7);
            case 'u' -> code(16, 4, 4);
            case 'U' -> code(16, 8, 8);
            case 'c' -> next() & 0x1f;
            default -> throw invalid("invalid escape \\ sequence");
        };
    }

    /// Whether the escape that starts with this letter has three octal digits, as `\101` has.
    private boolean atOctal(int letter) {
        return letter >= '1'
                && letter <= '3'
                && Character.digit(peek(0), 8) >= 0
                && Character.digit(peek(1), 8) >= 0;
    }

    private int code(int radix, int minDigits, int maxDigits) {
        int start = at;
        int code = 0;
        while (at - start < maxDigits && Character.digit(peek(0), radix) >= 0)
            code = code * radix + Character.digit(next(), radix);
        if (at - start < minDigits) throw invalid("invalid escape \\ sequence");
        return code;
    }

    private RegexNode literal(int character) {
        return new RegexNode.OneOf(withCase(c -> c == character));
    }

    private RegexNode anyExcept(IntPredicate set) {
        return new RegexNode.OneOf(
                (flags.dotSkipsNewlines() ? set.or(c -> c == '\n') : set).negate());
    }

    private IntPredicate withCase(IntPredicate set) {
        if (!flags.ignoresCase()) return set;
        return c ->
                set.test(c)
                        || (classes().knows(c)
                                && (set.test(Character.toLowerCase(c))
                                        || set.test(Character.toUpperCase(c))));
    }

    private CharacterClasses classes() {
        return flags.knowsOnlyAscii() ? CharacterClasses.ASCII : CharacterClasses.UNICODE;
    }

    private void skipSpaces() {
        while (true) {
            if (accept("(?#")) skipBeyond(')');
            else if (flags.ignoresSpaces() && accept("#")) skipBeyond('\n');
            else if (flags.ignoresSpaces() && Character.isWhitespace(peek(0))) at++;
            else return;
        }
    }

    private void skipBeyond(char end) {
        int found = pattern.indexOf(end, at);
        at = found < 0 ? pattern.length() : found + 1;
    }

    private char peek(int ahead) {
        return at + ahead < pattern.length() ? pattern.charAt(at + ahead) : 0;
    }

    private int next() {
        if (at == pattern.length()) throw invalid("it ends within brackets or an escape");
        int c = pattern.codePointAt(at);
        at += Character.charCount(c);
        return c;
    }

    private boolean accept(String token) {
        if (!pattern.startsWith(token, at)) return false;
        at += token.length();
        return true;
    }

    static SqlException tooComplex() {
        return invalid("regular expression is too complex");
    }

    static SqlException invalid(String reason) {
        return new SqlException(
                SqlState.INVALID_REGULAR_EXPRESSION, "invalid regular expression: " + reason);
    }
}
