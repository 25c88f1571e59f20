package io.capstan.sql.search;

import static io.capstan.sql.search.Characters.NONE;
import static io.capstan.sql.search.Characters.isAsciiLetter;
import static io.capstan.sql.search.Characters.isAsciiLetterOrDigit;
import static io.capstan.sql.search.Characters.isDigit;
import static io.capstan.sql.search.Characters.isLetter;
import static io.capstan.sql.search.Characters.isOneOf;

import java.util.ArrayDeque;
import java.util.Iterator;
import org.jspecify.annotations.Nullable;

/// Splits a document into tokens, as PostgreSQL's parser `default` does (its manual, 12.5). Every
/// character is in a token. A hyphenated word and a URL come first as a whole, then in parts.
///
/// Where several kinds could begin at one place, the first that matches wins, in the order in which
/// the methods try them.
public final class DocumentParser implements Iterator<DocumentParser.Token> {
    /// A piece of the document.
    public record Token(TokenKind kind, String text) {}

    /// A recognized token. For a URL, `split` is the start of its path.
    private record Match(TokenKind kind, int end, int split) {
        Match(TokenKind kind, int end) {
            this(kind, end, end);
        }
    }

    /// An address whose host holds more `@` than this is not an address.
    private static final int MAX_NESTED_ADDRESSES = 8;

    private final Characters in;
    private final Markup markup;
    private final Runnable checkInterrupt;
    private final ArrayDeque<Token> ready = new ArrayDeque<>();
    private int at;
    private int nestedAddresses;

    public DocumentParser(String text, Runnable checkInterrupt) {
        this.in = new Characters(text);
        this.markup = new Markup(in);
        this.checkInterrupt = checkInterrupt;
    }

    @Override
    public boolean hasNext() {
        return !ready.isEmpty() || at < in.text().length();
    }

    @Override
    public Token next() {
        if (ready.isEmpty() && hasNext()) read();
        return ready.remove();
    }

    private void read() {
        checkInterrupt.run();
        Match match = match(at);
        if (match.kind().isCompound())
            ready.add(new Token(match.kind(), in.text().substring(at, match.end())));
        if (match.kind() == TokenKind.URL) {
            emit(TokenKind.HOST, match.split());
            emit(TokenKind.URL_PATH, match.end());
        } else if (match.kind().isCompound()) {
            emitParts(match.end());
        } else {
            emit(match.kind(), match.end());
        }
    }

    private void emit(TokenKind kind, int end) {
        ready.add(new Token(kind, in.text().substring(at, end)));
        at = end;
    }

    private void emitParts(int end) {
        while (at < end) {
            int partEnd = in.skip(at, Characters::continuesWord);
            emit(
                    byCharacters(
                            at,
                            partEnd,
                            TokenKind.HWORD_ASCIIPART,
                            TokenKind.HWORD_PART,
                            TokenKind.HWORD_NUMPART),
                    partEnd);
            // This also keeps a hyphen after the last part from being the sign of a number.
            if (in.at(at) == '-' && Characters.continuesWord(in.at(at + 1)))
                emit(TokenKind.BLANK, at + 1);
        }
    }

    private Match match(int from) {
        int c = in.at(from);
        Match match = c == '<' ? found(TokenKind.TAG, markup.tag(from)) : null;
        if (match != null) return match;
        if (markup.inScript())
            return new Match(TokenKind.BLANK, in.skip(from + 1, next -> next != '<'));
        if (isAsciiLetter(c)) return asciiWord(from);
        if (isLetter(c)) return word(from);
        if (isDigit(c)) return unsignedNumber(from);
        if (c == '-' || c == '+') match = signedNumber(from);
        if (c == '&') match = found(TokenKind.ENTITY, markup.entity(from));
        if (isOneOf(c, "/~.")) match = found(TokenKind.FILE, FileNames.atStart(in, from));
        if (match != null) return match;
        return new Match(
                TokenKind.BLANK,
                in.skip(
                        from + Character.charCount(c),
                        next -> !Characters.isLetterOrDigit(next) && !isOneOf(next, "<-+&/")));
    }

    private Match asciiWord(int from) {
        int end = in.skip(from, Characters::isAsciiLetter);
        Match match = address(end);
        if (match != null) return match;
        if (in.text().startsWith("://", end)) return new Match(TokenKind.PROTOCOL, end + 3);
        match = found(TokenKind.FILE, FileNames.afterWord(in, end));
        return match != null ? match : word(from);
    }

    private Match word(int from) {
        int end = in.skip(from, Characters::continuesWord);
        TokenKind kind =
                byCharacters(from, end, TokenKind.ASCIIWORD, TokenKind.WORD, TokenKind.NUMWORD);
        if (kind == TokenKind.NUMWORD) {
            Match match =
                    in.at(end) == '@'
                            ? email(end)
                            : found(TokenKind.FILE, FileNames.afterWord(in, end));
            if (match != null) return match;
        }
        int wholeEnd = end;
        while (in.at(wholeEnd) == '-' && beginsPart(wholeEnd + 1))
            wholeEnd = in.skip(wholeEnd + 1, Characters::continuesWord);
        if (wholeEnd == end) return new Match(kind, end);
        return new Match(
                byCharacters(
                        from, wholeEnd, TokenKind.ASCIIHWORD, TokenKind.HWORD, TokenKind.NUMHWORD),
                wholeEnd);
    }

    /// Digits alone are not a part of a hyphenated word.
    private boolean beginsPart(int from) {
        int afterDigits = in.skip(from, Characters::isDigit);
        return isLetter(in.at(afterDigits))
                || (afterDigits > from && Characters.isMark(in.at(afterDigits)));
    }

    private TokenKind byCharacters(
            int from, int end, TokenKind ascii, TokenKind letters, TokenKind withDigits) {
        TokenKind kind = ascii;
        for (int i = from; i < end; i++) {
            char c = in.text().charAt(i);
            if (isDigit(c)) return withDigits;
            if (c >= 128) kind = letters;
        }
        return kind;
    }

    private Match unsignedNumber(int from) {
        int end = in.skip(from, Characters::isDigit);
        Match match = found(TokenKind.SFLOAT, exponent(end));
        if (match == null) match = address(end);
        if (match == null) match = fraction(end);
        if (match != null) return match;
        if (Characters.continuesWord(in.at(end))) return word(from);
        match = in.at(end) == '/' ? found(TokenKind.FILE, FileNames.afterWord(in, end)) : null;
        return match != null ? match : new Match(TokenKind.UINT, end);
    }

    private @Nullable Match signedNumber(int from) {
        int end = in.skip(from + 1, Characters::isDigit);
        if (end == from + 1) return null;
        Match match = in.at(end) == '.' ? fraction(end) : found(TokenKind.SFLOAT, exponent(end));
        if (match == null) return new Match(TokenKind.INT, end);
        return match.kind() == TokenKind.VERSION ? new Match(TokenKind.BLANK, from + 1) : match;
    }

    private @Nullable Match fraction(int from) {
        int end = from;
        int dots = 0;
        for (; in.at(end) == '.' && isDigit(in.at(end + 1)); dots++)
            end = in.skip(end + 1, Characters::isDigit);
        if (dots != 1) return dots == 0 ? null : new Match(TokenKind.VERSION, end);
        Match scientific = found(TokenKind.SFLOAT, exponent(end));
        return scientific != null ? scientific : new Match(TokenKind.FLOAT, end);
    }

    private int exponent(int from) {
        if (!isOneOf(in.at(from), "eE")) return NONE;
        int digits = from + (isOneOf(in.at(from + 1), "+-") ? 2 : 1);
        return isDigit(in.at(digits)) ? in.skip(digits, Characters::isDigit) : NONE;
    }

    /// The longest host, URL or email address whose first label continues at `from`. The last label
    /// of a host consists of two or more letters.
    private @Nullable Match address(int from) {
        int end = in.skip(from, Characters::isAsciiLetterOrDigit);
        int hostEnd = NONE;
        while (isOneOf(in.at(end), ".-_") && isAsciiLetterOrDigit(in.at(end + 1))) {
            int label = end + 1;
            int letters = in.skip(label, Characters::isAsciiLetter);
            end = in.skip(letters, Characters::isAsciiLetterOrDigit);
            if (in.at(label - 1) == '.' && letters == end && end - label >= 2) hostEnd = end;
        }
        Match email = in.at(end) == '@' ? email(end) : null;
        if (email != null || hostEnd == NONE) return email;
        if (in.at(hostEnd) == ':' && isDigit(in.at(hostEnd + 1)))
            hostEnd = in.skip(hostEnd + 1, Characters::isDigit);
        int pathEnd = in.at(hostEnd) == '/' ? in.skip(hostEnd, DocumentParser::isInUrl) : hostEnd;
        return pathEnd > hostEnd + 1
                ? new Match(TokenKind.URL, pathEnd, hostEnd)
                : new Match(TokenKind.HOST, hostEnd);
    }

    private @Nullable Match email(int sign) {
        if (nestedAddresses == MAX_NESTED_ADDRESSES || !isAsciiLetterOrDigit(in.at(sign + 1)))
            return null;
        nestedAddresses++;
        Match host = match(sign + 1);
        nestedAddresses--;
        return host.kind() == TokenKind.HOST || host.kind() == TokenKind.URL
                ? new Match(TokenKind.EMAIL, host.split())
                : null;
    }

    private static boolean isInUrl(int c) {
        return c > ' ' && c < 127 && !isOneOf(c, "\"<>\\^`{|}");
    }

    private static @Nullable Match found(TokenKind kind, int end) {
        return end == NONE ? null : new Match(kind, end);
    }
}
