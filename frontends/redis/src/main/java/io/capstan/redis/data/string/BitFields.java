package io.capstan.redis.data.string;

import io.capstan.core.Bytes;
import io.capstan.redis.command.Call;
import io.capstan.redis.resp.Numbers;
import io.capstan.redis.resp.RedisError;
import io.capstan.redis.resp.Reply;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/// `BITFIELD`: integers of any width at any bit of a string.
final class BitFields {
    /// Units of the budget for reading or writing a field.
    private static final int FIELD_UNITS = 8;

    /// The place and type of an integer.
    record Field(boolean isSigned, int width, long offset) {
        int endByte() {
            return (int) Math.ceilDiv(offset + width, 8);
        }

        long read(@Nullable StringValue string) {
            if (string == null) return 0;
            byte[] bytes = bytesIn(string);
            long value = 0;
            for (int bit = (int) (offset % 8); bit < offset % 8 + width; bit++)
                value = (value << 1) | ((bytes[bit / 8] >> (7 - bit % 8)) & 1);
            return wrapped(value);
        }

        void write(StringValue string, long value) {
            byte[] bytes = bytesIn(string);
            for (int i = 0; i < width; i++) {
                int bit = (int) (offset % 8) + i;
                int mask = 0x80 >> (bit % 8);
                boolean isSet = ((value >> (width - 1 - i)) & 1) != 0;
                bytes[bit / 8] = (byte) (isSet ? bytes[bit / 8] | mask : bytes[bit / 8] & ~mask);
            }
            // A write copies its chunk.
            string.database().spend(Math.min(string.length(), StringValue.CHUNK_BYTES) / 256);
            string.write(offset / 8, Bytes.wrap(bytes));
        }

        private byte[] bytesIn(StringValue string) {
            string.database().spend(FIELD_UNITS);
            int from = (int) (offset / 8);
            byte[] bytes = new byte[endByte() - from];
            if (from < string.length())
                string.read(from, Math.min(endByte(), string.length())).copyTo(bytes, 0);
            return bytes;
        }

        private long wrapped(long value) {
            long shifted = value << (64 - width);
            return isSigned ? shifted >> (64 - width) : shifted >>> (64 - width);
        }

        /// What is stored for a value that may not fit. Nothing if the write fails.
        private OptionalLong fitted(BigInteger value, String overflow) {
            long wrapped = wrapped(value.longValue());
            if (overflow.equals("wrap") || BigInteger.valueOf(wrapped).equals(value))
                return OptionalLong.of(wrapped);
            if (overflow.equals("fail")) return OptionalLong.empty();
            long max = Long.MAX_VALUE >> (isSigned ? 64 - width : 63 - width);
            return OptionalLong.of(value.signum() > 0 ? max : isSigned ? -max - 1 : 0);
        }
    }

    private record Operation(String name, Field field, long operand, String overflow) {
        boolean writes() {
            return !name.equals("get");
        }

        BigInteger result(long old) {
            if (name.equals("incrby"))
                return BigInteger.valueOf(old).add(BigInteger.valueOf(operand));
            return field.isSigned
                    ? BigInteger.valueOf(operand)
                    : new BigInteger(Long.toUnsignedString(operand));
        }
    }

    private BitFields() {}

    static Reply run(Call call, boolean mayWrite) {
        List<Operation> operations = parse(call);
        int end =
                operations.stream()
                        .filter(Operation::writes)
                        .mapToInt(operation -> operation.field.endByte())
                        .max()
                        .orElse(0);
        if (end > 0 && !mayWrite)
            throw RedisError.of("BITFIELD_RO only supports the GET subcommand");
        StringValue string = StringValue.open(call.database(), call.get(1));
        boolean grows = end > string.length();
        boolean isChanged = false;
        string.extend(end);
        List<Reply> replies = new ArrayList<>();
        for (Operation operation : operations) {
            Field field = operation.field;
            long old = field.read(string);
            OptionalLong value =
                    operation.writes()
                            ? field.fitted(operation.result(old), operation.overflow)
                            : OptionalLong.of(old);
            if (operation.writes() && value.isPresent() && (grows || value.getAsLong() != old)) {
                field.write(string, value.getAsLong());
                isChanged = true;
            }
            if (value.isEmpty()) replies.add(Reply.NULL);
            else replies.add(Reply.of(operation.name.equals("set") ? old : value.getAsLong()));
        }
        if (isChanged) call.database().save(string.value(), "setbit");
        else if (grows) call.database().save(string.value());
        return new Reply.Array(replies);
    }

    private static List<Operation> parse(Call call) {
        List<Operation> operations = new ArrayList<>();
        String overflow = "wrap";
        for (int at = 2; at < call.size(); ) {
            String name = call.word(at);
            int words =
                    switch (name) {
                        case "overflow" -> 2;
                        case "get" -> 3;
                        case "set", "incrby" -> 4;
                        default -> throw RedisError.syntax();
                    };
            if (at + words > call.size()) throw RedisError.syntax();
            if (name.equals("overflow")) {
                overflow = call.word(at + 1);
                if (!List.of("wrap", "sat", "fail").contains(overflow))
                    throw RedisError.of("Invalid OVERFLOW type specified");
            } else {
                Field field = field(call.get(at + 1), call.get(at + 2));
                long operand = name.equals("get") ? 0 : call.integer(at + 3);
                operations.add(new Operation(name, field, operand, overflow));
            }
            at += words;
        }
        return operations;
    }

    private static Field field(Bytes type, Bytes offset) {
        int sign = type.isEmpty() ? 0 : type.at(0);
        long width =
                sign == 'i' || sign == 'u'
                        ? Numbers.integer(type.slice(1, type.length())).orElse(0)
                        : 0;
        if (width < 1 || width > (sign == 'i' ? 64 : 63))
            throw RedisError.of(
                    "Invalid bitfield type. Use something like i16 u8. Note that u64 is not"
                            + " supported but i64 is.");
        long first =
                !offset.isEmpty() && offset.at(0) == '#'
                        ? offset(offset.slice(1, offset.length()), (int) width)
                        : offset(offset, 1);
        return new Field(sign == 'i', (int) width, first);
    }

    /// The bit that a word names, in steps of `stride` bits.
    static long offset(Bytes word, int stride) {
        long steps = Numbers.integer(word).orElse(-1);
        if (steps < 0 || steps > (8L * StringValue.MAX_BYTES - 1) / stride)
            throw RedisError.of("bit offset is not an integer or out of range");
        return steps * stride;
    }
}
