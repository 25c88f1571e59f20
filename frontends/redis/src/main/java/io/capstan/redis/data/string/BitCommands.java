package io.capstan.redis.data.string;

import io.capstan.core.Bytes;
import io.capstan.redis.command.Call;
import io.capstan.redis.command.Command;
import io.capstan.redis.command.Keys;
import io.capstan.redis.resp.RedisError;
import io.capstan.redis.resp.Reply;
import io.capstan.redis.store.Database;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The commands on the bits of strings. Bit 0 is the highest bit of the first byte.
public final class BitCommands {
    /// Bytes that a loop passes for a unit of the budget.
    private static final int BYTES_PER_UNIT = 64;

    /// The bits from `from` to before `until`.
    private record Span(long from, long until) {
        /// `start` and `end` count units of `width` bits, from the end if they are negative.
        static Span of(long start, long end, int width, int bytes) {
            long length = 8L * bytes / width;
            long first = Math.clamp(start < 0 ? start + length : start, 0, length);
            long last = Math.min(Math.max(end < 0 ? end + length : end, 0), length - 1);
            return new Span(first * width, Math.max(first, last + 1) * width);
        }

        /// The bits of a byte that lie in the span.
        int mask(long byteOffset) {
            long first = 8 * byteOffset;
            return (0xff >> Math.clamp(from - first, 0, 8))
                    & (0xff00 >> Math.clamp(until - first, 0, 8));
        }
    }

    private BitCommands() {}

    public static List<Command> all() {
        return List.of(
                Command.writes("setbit", 4, Keys.FIRST, BitCommands::set),
                Command.reads("getbit", 3, Keys.FIRST, BitCommands::get),
                Command.reads("bitcount", -2, Keys.FIRST, BitCommands::count),
                Command.reads("bitpos", -3, Keys.FIRST, BitCommands::position),
                Command.writes("bitop", -4, Keys.range(2, -1, 1), BitCommands::combine),
                Command.writes("bitfield", -2, Keys.FIRST, call -> BitFields.run(call, true)),
                Command.reads("bitfield_ro", -2, Keys.FIRST, call -> BitFields.run(call, false)),
                Command.reads("lcs", -3, Keys.FIRST_TWO, CommonSubsequence::run));
    }

    private static Reply set(Call call) {
        BitFields.Field bit = new BitFields.Field(false, 1, BitFields.offset(call.get(2), 1));
        String error = "bit is not an integer or out of range";
        long value = call.integer(3, 0, error);
        if (value > 1) throw RedisError.of(error);
        StringValue string = StringValue.open(call.database(), call.get(1));
        long old = bit.read(string);
        if (old != value || bit.endByte() > string.length()) {
            bit.write(string, value);
            call.database().save(string.value(), "setbit");
        }
        return Reply.of(old);
    }

    private static Reply get(Call call) {
        BitFields.Field bit = new BitFields.Field(false, 1, BitFields.offset(call.get(2), 1));
        return Reply.of(bit.read(StringValue.find(call.database(), call.get(1))));
    }

    private static int unitWidth(Call call, int at) {
        if (at >= call.size() || call.word(at).equals("byte")) return 8;
        if (call.word(at).equals("bit")) return 1;
        throw RedisError.syntax();
    }

    private static Reply count(Call call) {
        if (call.size() > 5) throw RedisError.syntax();
        long start = call.size() > 2 ? call.integer(2) : 0;
        long end = call.size() > 3 ? call.integer(3) : -1;
        int width = unitWidth(call, 4);
        StringValue string = StringValue.find(call.database(), call.get(1));
        if (string == null || (start < 0 && end < 0 && start > end)) return Reply.of(0);
        Span span = Span.of(start, end, width, string.length());
        long count = 0;
        for (StringValue.Piece piece = next(string, span, 0);
                piece != null;
                piece = next(string, span, piece.end())) {
            Bytes bytes = piece.bytes();
            for (int i = 0; i < bytes.length(); i++) {
                boolean isEdge = i == 0 || i == bytes.length() - 1;
                count +=
                        Integer.bitCount(
                                bytes.at(i)
                                        & (isEdge ? span.mask(piece.start() + (long) i) : 0xff));
            }
        }
        return Reply.of(count);
    }

    /// The next stored bytes of the span from `offset` on, paid for.
    private static StringValue.@Nullable Piece next(StringValue string, Span span, int offset) {
        StringValue.Piece piece =
                string.firstPiece(
                        (int) Math.max(offset, span.from / 8), (int) Math.ceilDiv(span.until, 8));
        if (piece != null) string.database().spend(piece.bytes().length() / BYTES_PER_UNIT);
        return piece;
    }

    private static Reply position(Call call) {
        long bit = call.integer(2);
        if (bit != 0 && bit != 1) throw RedisError.of("The bit argument must be 1 or 0.");
        if (call.size() > 6) throw RedisError.syntax();
        long start = call.size() > 3 ? call.integer(3) : 0;
        int width = unitWidth(call, 5);
        long end = call.size() > 4 ? call.integer(4) : -1;
        StringValue string = StringValue.find(call.database(), call.get(1));
        if (string == null) return Reply.of(-bit);
        Span span = Span.of(start, end, width, string.length());
        if (span.from == span.until) return Reply.of(-1);
        long found = find(string, span, bit == 1);
        // Without an end, the string counts as followed by zeros.
        return Reply.of(found < span.until || (bit == 0 && call.size() <= 4) ? found : -1);
    }

    /// The span's end if it has no such bit.
    private static long find(StringValue string, Span span, boolean isSet) {
        long passed = span.from;
        for (StringValue.Piece piece = next(string, span, 0);
                piece != null && (isSet || 8L * piece.start() <= passed);
                piece = next(string, span, piece.end())) {
            for (int at = piece.start(); at < piece.end(); at++) {
                int bits = (piece.bytes().at(at - piece.start()) ^ (isSet ? 0 : -1)) & 0xff;
                if (bits != 0) bits &= span.mask(at);
                if (bits != 0) return 8L * at + Integer.numberOfLeadingZeros(bits << 24);
            }
            passed = 8L * piece.end();
        }
        return isSet ? span.until : Math.min(passed, span.until);
    }

    private static Reply combine(Call call) {
        String operation = call.word(1);
        if (!List.of("and", "or", "xor", "not").contains(operation)) throw RedisError.syntax();
        if (operation.equals("not") && call.size() != 4)
            throw RedisError.of("BITOP NOT must be called with a single source key.");
        Database database = call.database();
        List<StringValue> sources =
                call.from(3).stream().map(key -> StringValue.open(database, key)).toList();
        int length = sources.stream().mapToInt(StringValue::length).max().orElse(0);
        if (length == 0) {
            database.delete(call.get(2));
            return Reply.of(0);
        }
        StringValue result = StringValue.create(database, call.get(2), Bytes.EMPTY);
        for (int start = 0; start < length; start += StringValue.CHUNK_BYTES) {
            int end = Math.min(length, start + StringValue.CHUNK_BYTES);
            Bytes chunk = combine(operation, sources, start, end);
            if (!chunk.isEmpty()) result.write(start, chunk);
        }
        result.extend(length);
        database.save(result.value(), "set");
        return Reply.of(length);
    }

    /// One chunk of the result, without the zeros at its end that no source stores.
    private static Bytes combine(String operation, List<StringValue> sources, int start, int end) {
        boolean isAnd = operation.equals("and");
        boolean isOr = operation.equals("or");
        byte[] result = new byte[operation.equals("not") ? end - start : 0];
        Arrays.fill(result, (byte) -1);
        for (int i = 0; i < sources.size(); i++) {
            Bytes bytes = sources.get(i).chunk(start);
            boolean narrows = isAnd && i > 0;
            int length =
                    narrows
                            ? Math.min(result.length, bytes.length())
                            : Math.max(result.length, bytes.length());
            sources.get(i).database().spend(1 + length / BYTES_PER_UNIT);
            result = Arrays.copyOf(result, length);
            for (int at = 0; at < Math.min(length, bytes.length()); at++) {
                if (narrows) result[at] &= bytes.at(at);
                else if (isOr) result[at] |= bytes.at(at);
                else result[at] ^= bytes.at(at);
            }
        }
        return Bytes.wrap(result);
    }
}
