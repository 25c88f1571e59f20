package io.capstan.sql.function.text;

import io.capstan.core.Bytes;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.function.FunctionRegistry;
import io.capstan.sql.type.Texts;
import io.capstan.sql.type.Utf8;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.List;

/// Converts between UTF-8, which all text has, and the other character sets of PostgreSQL.
public final class Encodings {
    /// PostgreSQL's names without punctuation, each followed by Java's.
    private static final List<String> NAMES =
            List.of(
                    ("latin1 ISO-8859-1 latin2 ISO-8859-2 latin3 ISO-8859-3 latin4 ISO-8859-4 latin5 ISO-8859-9"
                                    + " latin7 ISO-8859-13 latin9 ISO-8859-15 latin10 ISO-8859-16 koi8 KOI8-R koi8r KOI8-R koi8u KOI8-U win866 IBM866 win874 x-windows-874"
                                    + " eucjp EUC-JP euckr EUC-KR euccn GB2312 sjis windows-31j gbk GBK gb18030 GB18030 big5 Big5 uhc x-windows-949"
                                    + " utf8 UTF-8 unicode UTF-8 sqlascii UTF-8")
                            .split(" ", -1));

    private Encodings() {}

    static void register(FunctionRegistry registry) {
        registry.scalar(
                "length(bytea, name) int4",
                a -> (long) Texts.length(decode(a.bytes(0), a.text(1))));
        registry.scalar("convert_to(text, name) bytea", a -> encode(a.text(0), a.text(1)));
        registry.scalar("convert_from(bytea, name) text", a -> decode(a.bytes(0), a.text(1)));
        registry.scalar(
                "convert(bytea, name, name) bytea",
                a -> encode(decode(a.bytes(0), a.text(1)), a.text(2)));
    }

    public static Bytes encode(String text, String encoding) {
        Charset charset = charset(encoding, "destination");
        if (!charset.equals(StandardCharsets.UTF_8) && !charset.newEncoder().canEncode(text))
            throw new SqlException(
                    SqlState.UNTRANSLATABLE_CHARACTER,
                    "a character in encoding \"UTF8\" has no equivalent in encoding \""
                            + Texts.upper(encoding)
                            + "\"");
        return Bytes.wrap(text.getBytes(charset));
    }

    public static String decode(Bytes bytes, String encoding) {
        Charset charset = charset(encoding, "source");
        if (charset.equals(StandardCharsets.UTF_8)) return Utf8.decode(bytes);
        String text = new String(bytes.toArray(), charset);
        if (text.indexOf(0) >= 0 || text.indexOf('\ufffd') >= 0)
            throw new SqlException(
                    SqlState.CHARACTER_NOT_IN_REPERTOIRE,
                    "invalid byte sequence for encoding \"" + Texts.upper(encoding) + "\"");
        return text;
    }

    public static Charset charset(String encoding, String role) {
        String key = Texts.lower(encoding).replaceAll("[^a-z0-9]", "");
        String name =
                key.replaceFirst("^win(?:dows)?(125\\d)$", "windows-$1")
                        .replaceFirst("^iso8859(\\d+)$", "ISO-8859-$1");
        if (NAMES.contains(key)) name = NAMES.get(NAMES.indexOf(key) | 1);
        else if (name.equals(key))
            throw new SqlException(
                    SqlState.INVALID_PARAMETER_VALUE,
                    "invalid " + role + " encoding name \"" + encoding + "\"");
        if (!Charset.isSupported(name))
            throw SqlException.unsupported("encoding \"" + encoding + "\"");
        return Charset.forName(name);
    }
}
