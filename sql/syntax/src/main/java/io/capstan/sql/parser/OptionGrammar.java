package io.capstan.sql.parser;

import io.capstan.sql.syntax.Option;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Lists of options. The statement that uses them checks their names and values.
final class OptionGrammar {
    private OptionGrammar() {}

    /// An optional `WITH (name = value, ...)` of a table or index.
    static List<Option> with(Tokens in) {
        return in.accept("with") ? assignments(in) : List.of();
    }

    static List<Option> assignments(Tokens in) {
        return in.parenthesizedList(OptionGrammar::assignment);
    }

    /// `name [value]` of EXPLAIN, VACUUM or ANALYZE.
    static Option utilityOption(Tokens in) {
        Token name = in.nextIf(in.current().isNonReserved() || in.atAny("analyze", "analyse"));
        return option(spelling(name.value()), optionalValue(in), name.position());
    }

    /// Options that are single words, each optional, in a fixed order.
    static List<Option> flags(Tokens in, String... words) {
        List<Option> options = new ArrayList<>();
        for (String word : words) {
            if (spelling(in.syntax()).equals(word)) {
                options.add(option(word, null, in.next().position()));
            }
        }
        return List.copyOf(options);
    }

    static @Nullable String optionalValue(Tokens in) {
        return in.atAny(",", ")") ? null : LiteralGrammar.settingValue(in);
    }

    static Option option(String name, @Nullable String value, int position) {
        return new Option(name, value, List.of(), position);
    }

    private static Option assignment(Tokens in) {
        int position = in.position();
        String name = NameGrammar.label(in);
        if (in.accept(".")) {
            name += "." + NameGrammar.label(in);
        }
        if (!in.accept("=")) {
            return option(name, null, position);
        }
        return option(name, assignedValue(in), position);
    }

    /// The grammar also allows an operator, which no option takes.
    private static String assignedValue(Tokens in) {
        if (in.current().isLabel()) return NameGrammar.label(in);
        boolean isOperator =
                in.at(Token.Kind.OPERATOR) || (in.atAny("+", "-") && !in.following().isNumber());
        return isOperator ? in.next().value() : LiteralGrammar.settingValue(in);
    }

    private static String spelling(String word) {
        return word.equals("analyse") ? "analyze" : word;
    }
}
