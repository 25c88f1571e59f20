package io.capstan.sql.function.text;

import io.capstan.core.Bytes;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.function.Arguments;
import io.capstan.sql.function.FunctionBody;
import io.capstan.sql.function.FunctionRegistry;
import io.capstan.sql.type.BinaryFormat;
import io.capstan.sql.type.ByteaText;
import io.capstan.sql.type.Texts;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Base64;
import java.util.BitSet;
import java.util.List;
import java.util.regex.Pattern;

/// Functions of `bytea`, with encodings and digests.
public final class ByteaFunctions {
    private static final Pattern BASE64_LINE = Pattern.compile("[^=]{76}");

    private ByteaFunctions() {}

    public static void register(FunctionRegistry registry) {
        registry.scalar("||(bytea, bytea) bytea", a -> a.bytes(0).concat(a.bytes(1)));
        registry.scalar("length(bytea) int4", new FunctionBody.OctetLength());
        registry.scalar("octet_length(bytea) int4", new FunctionBody.OctetLength());
        registry.scalar("bit_length(bytea) int4", a -> (long) Byte.SIZE * a.bytes(0).length());
        registry.scalar("substr(bytea, int4, int4?) bytea", ByteaFunctions::substring);
        registry.alias("substring", "substr");
        registry.scalar(
                "position(bytea, bytea) int4",
                a -> SearchFunctions.position(characters(a, 0), characters(a, 1), a.context()));
        registry.scalar("get_byte(bytea, int4) int4", a -> a.bytes(0).at(index(a)) & 0xffL);
        registry.scalar("set_byte(bytea, int4, int4) bytea", ByteaFunctions::setByte);
        registry.scalar("encode(bytea, text) text", a -> encode(a.bytes(0), a.text(1)));
        registry.scalar("decode(text, text) bytea", a -> decode(a.text(0), a.text(1)));
        registry.scalar(
                "ltrim(bytea, bytea) bytea",
                a -> ByteaText.ofCharacters(TextFunctions.trimStart(characters(a, 0), trimmed(a))));
        registry.scalar(
                "rtrim(bytea, bytea) bytea",
                a -> ByteaText.ofCharacters(TextFunctions.trimEnd(characters(a, 0), trimmed(a))));
        registry.scalar(
                "btrim(bytea, bytea) bytea",
                a ->
                        ByteaText.ofCharacters(
                                TextFunctions.trimEnd(
                                        TextFunctions.trimStart(characters(a, 0), trimmed(a)),
                                        trimmed(a))));
        registry.scalar(
                "overlay(bytea, bytea, int4, int4?) bytea",
                a ->
                        ByteaText.ofCharacters(
                                TextFunctions.overlay(
                                        characters(a, 0),
                                        characters(a, 1),
                                        a.int8(2) - 1,
                                        a.int4Or(3, a.bytes(1).length()))));
        Encodings.register(registry);
        registry.forTypes("int2", "int4", "int8", "float4", "float8")
                .scalar(
                        "Tsend(T) bytea",
                        a -> BinaryFormat.encode(a.type(0), a.value(0), a.context()));
        registry.scalar("md5(text) text", a -> digest("MD5", Bytes.utf8(a.text(0))).hex());
        registry.scalar("md5(bytea) text", a -> digest("MD5", a.bytes(0)).hex());
        for (int bits : List.of(224, 256, 384, 512))
            registry.scalar("sha" + bits + "(bytea) bytea", a -> digest("SHA-" + bits, a.bytes(0)));
    }

    private static Bytes substring(Arguments a) {
        Bytes bytes = a.bytes(0);
        int from = Math.clamp(a.int8(1) - 1, 0, bytes.length());
        // A copy, because a slice would keep all the bytes in memory unaccounted.
        return Bytes.wrap(
                bytes.slice(from, Math.clamp(TextFunctions.substringEnd(a), from, bytes.length()))
                        .toArray());
    }

    private static Bytes setByte(Arguments a) {
        byte[] copy = a.bytes(0).toArray();
        copy[index(a)] = (byte) a.int4(2);
        return Bytes.wrap(copy);
    }

    private static int index(Arguments a) {
        int last = a.bytes(0).length() - 1;
        if (a.int4(1) < 0 || a.int4(1) > last)
            throw new SqlException(
                    SqlState.ARRAY_SUBSCRIPT_ERROR,
                    "index " + a.int4(1) + " out of valid range, 0.." + last);
        return a.int4(1);
    }

    private static BitSet trimmed(Arguments a) {
        var values = new BitSet();
        characters(a, 1).chars().forEach(values::set);
        return values;
    }

    private static String characters(Arguments a, int index) {
        return ByteaText.asCharacters(a.bytes(index));
    }

    private static String encode(Bytes bytes, String encoding) {
        return switch (Texts.lower(encoding)) {
            case "hex" -> bytes.hex();
            case "escape" -> ByteaText.formatEscaped(bytes);
            case "base64" ->
                    BASE64_LINE
                            .matcher(Base64.getEncoder().encodeToString(bytes.toArray()))
                            .replaceAll("$0\n");
            default -> throw invalid("unrecognized encoding: \"" + encoding + "\"");
        };
    }

    private static Bytes decode(String text, String encoding) {
        return switch (Texts.lower(encoding)) {
            case "hex" -> ByteaText.parseHex(text);
            case "escape" -> ByteaText.parseEscaped(text);
            case "base64" -> decodeBase64(text.replaceAll("\\s", ""));
            default -> throw invalid("unrecognized encoding: \"" + encoding + "\"");
        };
    }

    private static Bytes decodeBase64(String digits) {
        if (digits.length() % 4 != 0) throw invalid("invalid base64 end sequence");
        try {
            return Bytes.wrap(Base64.getDecoder().decode(digits));
        } catch (IllegalArgumentException _) {
            throw invalid("invalid symbol found while decoding base64 sequence");
        }
    }

    private static Bytes digest(String algorithm, Bytes bytes) {
        try {
            return Bytes.wrap(MessageDigest.getInstance(algorithm).digest(bytes.toArray()));
        } catch (NoSuchAlgorithmException _) {
            throw SqlException.unsupported(algorithm + " on this JVM");
        }
    }

    private static SqlException invalid(String message) {
        return new SqlException(SqlState.INVALID_PARAMETER_VALUE, message);
    }
}
