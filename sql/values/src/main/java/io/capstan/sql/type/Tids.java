package io.capstan.sql.type;

import io.capstan.core.Bytes;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import io.capstan.sql.error.SqlException;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The values of type `tid`, which name a row within its table. There are no pages here, so a value
/// is either a number of 48 bits, written as `(block,offset)`, or the key of a row.
///
/// Values compare as they are, so two rows never have equal ones. Only the text of a key is a
/// number: its hash, with the highest bit set. A session that has printed it [remembers][Printed]
/// the key, and so can read the text again. Any other session fails when it looks for that row.
public final class Tids {
    /// The numbers from here on stand for keys.
    private static final long FIRST_OF_KEYS = 1L << 47;

    /// The numbers from here on have a small integer key as their block, and a version as offset.
    private static final long FIRST_OF_VERSIONS = 1L << 46;

    /// Programs write a number in the last two blocks to mean the end of a table.
    private static final long FIRST_OF_END = 0xfffffffeL << 16;

    /// The most rows in one of PostgreSQL's blocks.
    private static final int MAX_BLOCK_ROWS = 291;

    private static final int NUMBER = 0;
    private static final int KEY = 1;
    private static final int VERSIONED = 2;
    private static final int NUMBER_BYTES = 6;
    private static final int OFFSET_BITS = 16;
    private static final int MAX_OFFSET = 0xffff;
    private static final Pattern TEXT =
            Pattern.compile("\\s*\\(\\s*(-?\\d{1,10}),\\s*(\\d{1,5})\\).*");

    /// The keys whose text a session has given out.
    public static final class Printed {
        /// Beyond this, the oldest are forgotten, and a search for their texts fails.
        private static final long MAX_BYTES = 4 << 20;

        private static final int ENTRY_BYTES = 96;

        private final SequencedMap<Long, Bytes> byNumber = new LinkedHashMap<>();
        private long bytes;

        private long numberOf(Bytes tid) {
            long number = hash(tid);
            while (!byNumber.getOrDefault(number, tid).equals(tid))
                number = FIRST_OF_KEYS | ((number + 1) % FIRST_OF_KEYS);
            if (byNumber.putLast(number, tid.compact()) == null)
                bytes += ENTRY_BYTES + tid.length();
            while (bytes > MAX_BYTES)
                bytes -= ENTRY_BYTES + byNumber.pollFirstEntry().getValue().length();
            return number;
        }
    }

    private Tids() {}

    /// Whether an integer key can be its row's number.
    public static boolean fits(long key) {
        return key >= 0 && key < FIRST_OF_VERSIONS;
    }

    public static Bytes ofNumber(long number) {
        return Bytes.ofLong(number).slice(Long.BYTES - NUMBER_BYTES - 1, Long.BYTES);
    }

    public static Bytes ofKey(Bytes key) {
        return new WireWriter(key.length() + 1).u8(KEY).raw(key).take();
    }

    /// Names one version of the row at a location. Such values sort by their locations.
    public static Bytes withVersion(Bytes location, int version) {
        if (isNumber(location) && number(location) < FIRST_OF_VERSIONS >> OFFSET_BITS)
            return ofNumber(
                    FIRST_OF_VERSIONS | number(location) << OFFSET_BITS | (version & MAX_OFFSET));
        return new WireWriter().u8(VERSIONED).raw(location).i32(version).take();
    }

    /// The value without its version, if it has one.
    public static Bytes location(Bytes tid) {
        if (tid.at(0) == VERSIONED) return tid.slice(1, tid.length() - Integer.BYTES);
        boolean hasVersion =
                isNumber(tid) && number(tid) >= FIRST_OF_VERSIONS && number(tid) < FIRST_OF_KEYS;
        return hasVersion ? ofNumber((number(tid) - FIRST_OF_VERSIONS) >> OFFSET_BITS) : tid;
    }

    public static boolean isNumber(Bytes tid) {
        return tid.at(0) == NUMBER;
    }

    public static long number(Bytes tid) {
        return Integer.toUnsignedLong(tid.intAt(1)) << OFFSET_BITS | (tid.intAt(3) & MAX_OFFSET);
    }

    public static Bytes key(Bytes tid) {
        return tid.slice(1, tid.length());
    }

    /// Throws for the text of a key that the session does not remember, which would find no row.
    public static Bytes requireKnown(Bytes tid) {
        if (isNumber(tid) && number(tid) >= FIRST_OF_KEYS && number(tid) < FIRST_OF_END)
            throw refusal("a ctid that this session has not printed recently");
        return tid;
    }

    /// Whether it is the place of a row in PostgreSQL's files, and not what a row with a version
    /// has.
    public static boolean isPlace(Bytes tid) {
        return isBound(tid) && (number(tid) & MAX_OFFSET) != 0;
    }

    public static SqlException noSuchPlace() {
        return refusal("finding a row by its place in a block");
    }

    private static SqlException refusal(String what) {
        return SqlException.unsupported(what)
                .withHint("Select the ctid in this session, or use the primary key.");
    }

    public static boolean areEqual(Bytes a, Bytes b) {
        return isNumber(a) == isNumber(b) ? a.equals(b) : requireKnown(a).equals(requireKnown(b));
    }

    /// Programs divide a table into ranges of blocks. To these, all rows with versions lie in block
    /// 0, so that the ranges have each row once, however many blocks the program expects.
    public static boolean isBefore(Bytes a, Bytes b) {
        if (hasVersion(a) && isBound(b)) return areRowsBefore(number(b));
        if (hasVersion(b) && isBound(a)) return !areRowsBefore(number(a) + 1);
        if (isNumber(a) == isNumber(b)) return a.compareTo(b) < 0;
        boolean isEnd = number(requireKnown(isNumber(a) ? a : b)) >= FIRST_OF_END;
        return isNumber(a) != isEnd;
    }

    private static boolean hasVersion(Bytes tid) {
        return !location(tid).equals(tid);
    }

    private static boolean isBound(Bytes tid) {
        return isNumber(tid) && fits(number(tid));
    }

    private static boolean areRowsBefore(long bound) {
        if (bound > 1 && bound <= MAX_BLOCK_ROWS) throw noSuchPlace();
        return bound > 1;
    }

    static String format(Bytes tid, TypeContext context) {
        long number = shown(tid, context);
        return "(" + (number >>> OFFSET_BITS) + "," + (number & MAX_OFFSET) + ")";
    }

    static Bytes parse(String text, TypeContext context) {
        Matcher parts = TEXT.matcher(text);
        if (!parts.matches()) throw TextFormat.invalid(SqlType.TID, text);
        long block = Long.parseLong(parts.group(1));
        int offset = Integer.parseInt(parts.group(2));
        if (block < Integer.MIN_VALUE || block >> Integer.SIZE > 0 || offset > MAX_OFFSET)
            throw TextFormat.invalid(SqlType.TID, text);
        return read(Integer.toUnsignedLong((int) block) << OFFSET_BITS | offset, context);
    }

    static Bytes toBinary(Bytes tid, TypeContext context) {
        return key(ofNumber(shown(tid, context)));
    }

    static Bytes fromBinary(WireReader in, TypeContext context) {
        return read(
                Integer.toUnsignedLong(in.i32()) << OFFSET_BITS
                        | BinaryFormat.readUnsignedShort(in),
                context);
    }

    private static long shown(Bytes tid, TypeContext context) {
        if (isNumber(tid)) return number(tid);
        return context.printedTids()
                .map(printed -> printed.numberOf(tid))
                .orElseGet(() -> hash(tid));
    }

    private static Bytes read(long number, TypeContext context) {
        return context.printedTids()
                .map(printed -> printed.byNumber.get(number))
                .orElseGet(() -> ofNumber(number));
    }

    public static long hash(Bytes tid) {
        return FIRST_OF_KEYS | (Lookup3.hash(tid.toArray(), 0) & (FIRST_OF_KEYS - 1));
    }
}
