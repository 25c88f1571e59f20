package io.capstan.sql.plan;

import io.capstan.sql.expression.Call;
import io.capstan.sql.expression.Conversion;
import io.capstan.sql.expression.Execution;
import io.capstan.sql.expression.Expression;
import io.capstan.sql.function.Volatility;
import io.capstan.sql.type.SqlType;
import io.capstan.sql.type.time.DateTimes;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Finds the range of a value outside which a condition cannot hold, although the condition does
/// not compare that value itself. The rows in the range must still be tested.
final class ImpliedBounds {
    private static final List<String> MATCHERS = List.of("~~", "~", "^@", "starts_with");

    /// The plain characters after `^`, without one to which a quantifier may apply.
    private static final Pattern ANCHORED = Pattern.compile("\\^([\\w @/-]*)(?![*+?{(])[^|]*");

    private ImpliedBounds() {}

    static List<Comparison> of(Expression condition, BitSet own, Assumptions assumptions) {
        if (!(condition instanceof Call call) || call.operands().size() != 2) return List.of();
        if (MATCHERS.contains(call.function().name())) return ofPattern(call, assumptions);
        return call.operands().getFirst().type().category() == 'D'
                ? ofTime(Comparison.of(call, own))
                : List.of();
    }

    /// `LIKE 'ab%'` lies between 'ab' and 'ac', in the order of code points.
    private static List<Comparison> ofPattern(Call call, Assumptions assumptions) {
        Expression text = call.operands().getFirst();
        var start = new PrefixBound(call.function().name(), call.operands().getLast(), false);
        if (!Columns.isDeterministicText(text.type())
                || !Assumptions.isFixed(start.pattern())
                || !assumptions.proves(
                        "prefix", start, execution -> start.evaluate(execution) != null))
            return List.of();
        Expression subject = Columns.collatedLike(SqlType.TEXT, text);
        return List.of(
                new Comparison(subject, ">=", start),
                new Comparison(
                        subject, "<", new PrefixBound(start.matcher(), start.pattern(), true)));
    }

    /// `created > now()` converts a column of dates or of local times.
    private static List<Comparison> ofTime(@Nullable Comparison comparison) {
        if (comparison == null || !(comparison.subject() instanceof Conversion cast))
            return List.of();
        SqlType type = cast.operand().type();
        boolean widens =
                cast.type().is(SqlType.TIMESTAMPTZ)
                        ? type.is(SqlType.DATE) || type.is(SqlType.TIMESTAMP)
                        : cast.type().is(SqlType.TIMESTAMP) && type.is(SqlType.DATE);
        if (!widens
                || cast.type().typmod() != SqlType.NO_TYPMOD
                || !comparison.value().type().is(cast.type())) return List.of();
        List<Comparison> bounds = new ArrayList<>();
        if (!comparison.holds(-1))
            bounds.add(
                    new Comparison(
                            cast.operand(), ">=", new TimeBound(comparison.value(), type, false)));
        if (!comparison.holds(1))
            bounds.add(
                    new Comparison(
                            cast.operand(), "<=", new TimeBound(comparison.value(), type, true)));
        return bounds;
    }

    /// The text with which all matches begin, or the first one after them. Null if there is none.
    record PrefixBound(String matcher, Expression pattern, boolean isUpper) implements Expression {
        /// A longer prefix is cut.
        private static final int MAX_LENGTH = 256;

        @Override
        public @Nullable Object evaluate(Execution execution) {
            if (!(pattern.evaluate(execution) instanceof String text)) return null;
            String prefix = prefix(text);
            int length =
                    (int)
                            prefix.chars()
                                    .limit(MAX_LENGTH)
                                    .takeWhile(c -> c < Character.MIN_SURROGATE - 1)
                                    .count();
            if (length == 0) return null;
            return prefix.substring(0, length - 1)
                    + (char) (prefix.charAt(length - 1) + (isUpper ? 1 : 0));
        }

        private String prefix(String text) {
            if (matcher.equals("~~")) return beforeWildcard(text);
            if (!matcher.equals("~")) return text;
            Matcher anchored = ANCHORED.matcher(text);
            return text.length() <= MAX_LENGTH && anchored.matches() ? anchored.group(1) : "";
        }

        private static String beforeWildcard(String like) {
            var prefix = new StringBuilder();
            for (int i = 0;
                    i < Math.min(like.length(), MAX_LENGTH) && "%_".indexOf(like.charAt(i)) < 0;
                    i++) {
                if (like.charAt(i) == '\\' && ++i == like.length()) break;
                prefix.append(like.charAt(i));
            }
            return prefix.toString();
        }

        @Override
        public SqlType type() {
            return SqlType.TEXT;
        }

        @Override
        public List<Expression> operands() {
            return List.of(pattern);
        }

        @Override
        public Object attributes() {
            return matcher + isUpper;
        }

        @Override
        public String sql() {
            return pattern.sql();
        }
    }

    /// The earliest or latest local time or date that can stand for a time. Around a change of the
    /// zone's offset, local times are not in the order of their instants, so both offsets count.
    private record TimeBound(Expression time, SqlType type, boolean isUpper) implements Expression {
        @Override
        public @Nullable Object evaluate(Execution execution) {
            if (!(time.evaluate(execution) instanceof Long micros)) return null;
            if (!DateTimes.isFinite(micros)) return micros;
            long local =
                    time.type().is(SqlType.TIMESTAMPTZ)
                            ? micros + offsetMicros(micros, execution.functions().timeZone())
                            : micros;
            return type.is(SqlType.DATE) ? Math.floorDiv(local, DateTimes.DAY_MICROS) : local;
        }

        private long offsetMicros(long instant, ZoneId zone) {
            IntStream nearby =
                    IntStream.rangeClosed(-1, 1)
                            .map(days ->
                                    DateTimes.offsetSeconds(
                                            instant + days * DateTimes.DAY_MICROS, zone));
            return (isUpper ? nearby.max() : nearby.min()).orElseThrow() * DateTimes.SECOND_MICROS;
        }

        @Override
        public Volatility volatility() {
            return Volatility.STABLE;
        }

        @Override
        public List<Expression> operands() {
            return List.of(time);
        }

        @Override
        public String sql() {
            return time.sql();
        }
    }
}
