package io.capstan.sql.parser;

import java.util.ArrayList;
import java.util.List;

/// Where one statement stands in the text that a client has sent.
///
/// @param fingerprint equal for statements that differ only in their constants
/// @param hints the texts of the comments in or before it that begin with `/*+`
public record StatementText(String whole, int start, int end, long fingerprint, String hints) {
    public String text() {
        return whole.substring(start, end);
    }

    /// The text with `$1`, `$2` and so on for its constants, numbered after its parameters. It ends
    /// after `maxTokens`.
    public String withoutConstants(int maxTokens) {
        String text = text();
        List<Token> tokens = firstTokens(text, maxTokens);
        long number = 0;
        for (Token token : tokens)
            if (token.kind() == Token.Kind.PARAMETER)
                number = Math.max(number, parameterNumber(token));
        var constants = new Fingerprint();
        var result = new StringBuilder();
        int copied = 0;
        for (Token token : tokens) {
            int constantStart = constants.add(token);
            if (constantStart < 0) continue;
            result.append(text, copied, constantStart).append('$').append(++number);
            copied = token.end();
        }
        return result.append(text, copied, tokens.isEmpty() ? 0 : tokens.getLast().end())
                .toString();
    }

    /// The parser has not checked the numbers in a statement that it refuses.
    private static long parameterNumber(Token parameter) {
        return parameter.value().length() > 9 ? 0 : Long.parseLong(parameter.value());
    }

    private static List<Token> firstTokens(String text, int count) {
        var lexer = new Lexer(text, _ -> {});
        List<Token> tokens = new ArrayList<>();
        for (Token token = lexer.next();
                token.kind() != Token.Kind.END && tokens.size() < count;
                token = lexer.next()) tokens.add(token);
        return tokens;
    }
}
