package io.capstan.sql.function.crypto;

import io.capstan.core.Bytes;
import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.function.Arguments;
import io.capstan.sql.function.FunctionContext;
import io.capstan.sql.function.FunctionRegistry;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;

/// The hashes, random bytes and password hashes of `pgcrypto`.
public final class CryptoFunctions {
    private static final int MAX_RANDOM_BYTES = 1024;

    private CryptoFunctions() {}

    public static void register(FunctionRegistry registry) {
        for (String type : List.of("text", "bytea")) {
            registry.scalar(
                    "digest(" + type + ", text) bytea",
                    a -> Bytes.wrap(algorithm(a.text(1)).digest(bytes(a, 0))));
            registry.scalar(
                    "hmac(" + type + ", " + type + ", text) bytea",
                    a -> Bytes.wrap(hmac(algorithm(a.text(2)), bytes(a, 1), bytes(a, 0))));
        }
        registry.scalar(
                "crypt(text, text) text",
                a -> Bcrypt.hash(bytes(a, 0), a.text(1), a.context()::checkInterrupt));
        registry.volatileResult()
                .scalar(
                        "gen_salt(text, int4?) text",
                        a ->
                                Bcrypt.salt(
                                        a.text(0),
                                        a.int4Or(1, Bcrypt.DEFAULT_COST),
                                        random(a.context(), Bcrypt.SALT_BYTES)));
        registry.volatileResult()
                .scalar(
                        "gen_random_bytes(int4) bytea",
                        a -> Bytes.wrap(random(a.context(), a.int4(0))));
        UuidFunctions.register(registry);
    }

    private static byte[] bytes(Arguments a, int index) {
        return (a.value(index) instanceof String text ? Bytes.utf8(text) : a.bytes(index))
                .toArray();
    }

    static MessageDigest algorithm(String name) {
        String lower = name.toLowerCase(Locale.ROOT);
        if (!lower.matches("md5|sha(1|224|256|384|512)"))
            throw SqlErrors.of(
                    SqlState.INVALID_PARAMETER_VALUE,
                    "Cannot use \"%s\": No such hash algorithm",
                    name);
        try {
            return MessageDigest.getInstance(lower.replace("sha", "sha-"));
        } catch (NoSuchAlgorithmException _) {
            throw SqlException.unsupported(name + " on this JVM");
        }
    }

    /// RFC 2104. The JDK's own refuses an empty key.
    private static byte[] hmac(MessageDigest hash, byte[] key, byte[] message) {
        int block = hash.getDigestLength() > 32 ? 128 : 64;
        byte[] padded = Arrays.copyOf(key.length > block ? hash.digest(key) : key, block);
        for (byte each : padded) hash.update((byte) (each ^ 0x36));
        byte[] inner = hash.digest(message);
        for (byte each : padded) hash.update((byte) (each ^ 0x5c));
        return hash.digest(inner);
    }

    private static byte[] random(FunctionContext context, int count) {
        if (count < 1 || count > MAX_RANDOM_BYTES)
            throw new SqlException(
                    SqlState.EXTERNAL_ROUTINE_INVOCATION_EXCEPTION, "Length not in range");
        ByteBuffer bytes = ByteBuffer.allocate(count + Long.BYTES);
        while (bytes.position() < count) bytes.putLong(context.randomLong());
        return Arrays.copyOf(bytes.array(), count);
    }
}
