package io.capstan.sql.function.crypto;

import io.capstan.core.Bytes;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Base64;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The password hash of `crypt()` with `gen_salt('bf')`.
///
/// Bouncy Castle's bcrypt cannot be cancelled, and the caller chooses a cost of up to days.
///
/// Provos and Mazières, "A Future-Adaptable Password Scheme", 1999.
final class Bcrypt {
    static final int DEFAULT_COST = 6;
    static final int SALT_BYTES = 16;

    private static final int MIN_COST = 4;
    private static final int MAX_COST = 31;
    private static final int SUBKEYS = 18;
    private static final int WORDS = SUBKEYS + 4 * 256;
    private static final Pattern SETTING =
            Pattern.compile("\\$2[aby]\\$(0[4-9]|[12]\\d|3[01])\\$([./A-Za-z0-9]{22}).*");
    private static final String ALPHABET =
            "./ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789";
    private static final String BASE64_ALPHABET = ALPHABET.substring(2) + "+/";

    /// Blowfish starts with the binary digits of the fraction of pi.
    private static final class Pi {
        static final Bytes DIGITS = compute();

        private static Bytes compute() {
            int guardBits = 64;
            BigInteger one = BigInteger.ONE.shiftLeft(WORDS * Integer.SIZE + guardBits);
            byte[] pi =
                    arctangentOfInverse(5, one)
                            .shiftLeft(4)
                            .subtract(arctangentOfInverse(239, one).shiftLeft(2))
                            .shiftRight(guardBits)
                            .toByteArray();
            return Bytes.wrap(Arrays.copyOfRange(pi, 1, pi.length));
        }

        private static BigInteger arctangentOfInverse(long x, BigInteger one) {
            BigInteger sum = BigInteger.ZERO;
            BigInteger power = one.divide(BigInteger.valueOf(x));
            for (long n = 1; power.signum() != 0; n += 2) {
                sum = sum.add(power.divide(BigInteger.valueOf(n)));
                power = power.divide(BigInteger.valueOf(-x * x));
            }
            return sum;
        }
    }

    /// The subkeys, then the four S-boxes.
    private final int[] state = new int[WORDS];

    private Bcrypt() {
        ByteBuffer.wrap(Pi.DIGITS.toArray()).asIntBuffer().get(state);
    }

    static String salt(String kind, int cost, byte[] random) {
        if (kind.matches("(?i)md5|x?des"))
            throw SqlException.unsupported("gen_salt('" + kind + "')").withHint("Use 'bf'.");
        if (!kind.equalsIgnoreCase("bf"))
            throw new SqlException(
                    SqlState.INVALID_PARAMETER_VALUE, "gen_salt: Unknown salt algorithm");
        if (cost < MIN_COST || cost > MAX_COST)
            throw new SqlException(
                    SqlState.INVALID_PARAMETER_VALUE, "gen_salt: Incorrect number of rounds");
        return "$2a$" + (cost < 10 ? "0" : "") + cost + "$" + encode(random);
    }

    /// `setting` is a salt, or an earlier result that begins with one.
    static String hash(byte[] password, String setting, Runnable checkInterrupt) {
        if (!setting.startsWith("$2"))
            throw SqlException.unsupported("crypt() with another algorithm than 'bf'");
        Matcher parts = SETTING.matcher(setting);
        if (!parts.matches())
            throw new SqlException(SqlState.INVALID_PARAMETER_VALUE, "invalid salt");
        byte[] salt =
                Base64.getDecoder().decode(translate(parts.group(2), ALPHABET, BASE64_ALPHABET));
        byte[] key = Arrays.copyOf(password, password.length + 1);
        var cipher = new Bcrypt();
        byte[] noSalt = new byte[1];
        cipher.expand(key, salt);
        for (long round = 1L << Integer.parseInt(parts.group(1)); round > 0; round--) {
            checkInterrupt.run();
            cipher.expand(key, noSalt);
            cipher.expand(salt, noSalt);
        }
        ByteBuffer text =
                ByteBuffer.wrap("OrpheanBeholderScryDoubt".getBytes(StandardCharsets.US_ASCII));
        for (int i = 0; i < 64 * text.capacity(); i += Long.BYTES)
            text.putLong(i % text.capacity(), cipher.encrypt(text.getLong(i % text.capacity())));
        return setting.substring(0, parts.start(2))
                + encode(salt)
                + encode(Arrays.copyOf(text.array(), text.capacity() - 1));
    }

    private void expand(byte[] key, byte[] salt) {
        for (int i = 0; i < SUBKEYS; i++)
            state[i] ^= (int) cyclic(key, i * Integer.BYTES, Integer.BYTES);
        long block = 0;
        for (int i = 0; i < WORDS; i += 2) {
            block =
                    encrypt(
                            salt.length == 1
                                    ? block
                                    : block ^ cyclic(salt, i * Integer.BYTES, Long.BYTES));
            state[i] = (int) (block >>> Integer.SIZE);
            state[i + 1] = (int) block;
        }
    }

    private static long cyclic(byte[] bytes, int start, int count) {
        long value = 0;
        for (int i = start; i < start + count; i++)
            value = (value << Byte.SIZE) | (bytes[i % bytes.length] & 0xff);
        return value;
    }

    private long encrypt(long block) {
        int left = (int) (block >>> Integer.SIZE) ^ state[0];
        int right = (int) block;
        for (int i = 1; i < SUBKEYS - 1; i += 2) {
            right ^= mix(left) ^ state[i];
            left ^= mix(right) ^ state[i + 1];
        }
        return ((long) (right ^ state[SUBKEYS - 1]) << Integer.SIZE) | Integer.toUnsignedLong(left);
    }

    private int mix(int half) {
        return ((box(0, half >>> 24) + box(1, half >>> 16)) ^ box(2, half >>> 8)) + box(3, half);
    }

    private int box(int number, int index) {
        return state[SUBKEYS + 256 * number + (index & 0xff)];
    }

    private static String encode(byte[] bytes) {
        return translate(
                Base64.getEncoder().withoutPadding().encodeToString(bytes),
                BASE64_ALPHABET,
                ALPHABET);
    }

    private static String translate(String text, String from, String to) {
        var result = new StringBuilder();
        text.chars().forEach(each -> result.append(to.charAt(from.indexOf(each))));
        return result.toString();
    }
}
