package io.capstan.sql.parser;

import java.util.ArrayList;
import java.util.List;

/// A token for a language that has SQL's lexical rules and a grammar of its own.
///
/// @param start the index of its first `char` in the text
/// @param position where errors point: counted in code points, from 1
public record Lexeme(Kind kind, String value, int start, int end, int position) {
    /// The classes of tokens. Operators are symbols.
    public enum Kind {
        WORD,
        QUOTED_NAME,
        STRING,
        PARAMETER,
        SYMBOL,
        OTHER_LITERAL,
        END
    }

    /// All tokens of the text. The last one is [Kind#END].
    public static List<Lexeme> of(String text) {
        List<Lexeme> all = new ArrayList<>();
        for (var in = new Tokens(text, _ -> {}); ; in.next()) {
            Token token = in.current();
            all.add(
                    new Lexeme(
                            kindOf(token),
                            token.value(),
                            token.start(),
                            token.end(),
                            token.position()));
            if (in.at(Token.Kind.END)) return all;
        }
    }

    private static Kind kindOf(Token token) {
        return switch (token.kind()) {
            case WORD -> Kind.WORD;
            case QUOTED_NAME -> Kind.QUOTED_NAME;
            case STRING -> Kind.STRING;
            case PARAMETER -> Kind.PARAMETER;
            case SYMBOL, OPERATOR -> Kind.SYMBOL;
            case END -> Kind.END;
            case BIT_STRING, INTEGER, DECIMAL, INVALID -> Kind.OTHER_LITERAL;
        };
    }

    /// The word or symbol for a grammar to match; empty for every other token.
    public String syntax() {
        return kind == Kind.WORD || kind == Kind.SYMBOL ? value : "";
    }

    public boolean isName() {
        return kind == Kind.WORD || kind == Kind.QUOTED_NAME;
    }
}
