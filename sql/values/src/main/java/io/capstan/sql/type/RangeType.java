package io.capstan.sql.type;

import io.capstan.core.Bytes;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import io.capstan.sql.memory.ValueEstimates;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The range types and the multirange types. A stored value begins with the type of its bounds, so
/// all of them store their values alike.
final class RangeType implements TypeHandler<RangeSet> {
    /// The flags of the binary format.
    private static final int EMPTY = 1;

    private static final int INCLUDES_LOWER = 2;
    private static final int INCLUDES_UPPER = 4;
    private static final int NO_LOWER = 8;
    private static final int NO_UPPER = 16;

    private static final int RANGE_BYTES = 96;

    private final boolean isMultirange;
    private final char alignment;

    RangeType(boolean isMultirange, char alignment) {
        this.isMultirange = isMultirange;
        this.alignment = alignment;
    }

    @Override
    public Class<RangeSet> valueClass() {
        return RangeSet.class;
    }

    @Override
    public RangeSet parse(SqlType type, String text, TypeContext context) {
        var reader = new RangeText(type, text, context);
        if (!isMultirange) return reader.wholeRange();
        context.reserveValue(ValueEstimates.ofParsed(text));
        return reader.wholeMultirange();
    }

    @Override
    public String format(SqlType type, RangeSet value, TypeContext context) {
        String ranges =
                value.ranges().stream()
                        .map(range -> RangeText.format(RangeTypes.elementOf(type), range, context))
                        .collect(Collectors.joining(","));
        if (isMultirange) return "{" + ranges + "}";
        return value.isEmpty() ? "empty" : ranges;
    }

    @Override
    public RangeSet receive(WireReader in, SqlType type, TypeContext context) {
        if (!isMultirange) return receiveRange(in, type, context);
        var ranges = new ArrayList<Range>();
        for (int left = in.i32(); left > 0; left--) {
            ranges.addAll(receiveRange(new WireReader(in.raw(in.i32())), type, context).ranges());
            ValueLimits.checkElements(ranges.size());
        }
        return RangeSet.of(RangeTypes.elementOf(type), ranges);
    }

    private static RangeSet receiveRange(WireReader in, SqlType type, TypeContext context) {
        SqlType element = RangeTypes.elementOf(type);
        int flags = in.u8();
        if ((flags & EMPTY) != 0) return new RangeSet(element, List.of());
        Object lower =
                (flags & NO_LOWER) != 0
                        ? null
                        : BinaryFormat.decode(element, in.raw(in.i32()), context);
        Object upper =
                (flags & NO_UPPER) != 0
                        ? null
                        : BinaryFormat.decode(element, in.raw(in.i32()), context);
        return RangeTypes.range(
                type,
                new RangeBound(lower, (flags & INCLUDES_LOWER) != 0, true),
                new RangeBound(upper, (flags & INCLUDES_UPPER) != 0, false));
    }

    @Override
    public void send(WireWriter out, SqlType type, RangeSet value, TypeContext context) {
        if (isMultirange) out.i32(value.ranges().size());
        else if (value.isEmpty()) out.u8(EMPTY);
        for (Range range : value.ranges()) {
            var one = new WireWriter().u8(flags(range));
            for (RangeBound bound : List.of(range.lower(), range.upper())) {
                if (bound.value() == null) continue;
                Bytes bytes =
                        BinaryFormat.encode(RangeTypes.elementOf(type), bound.value(), context);
                one.i32(bytes.length()).raw(bytes);
            }
            if (isMultirange) out.i32(one.size());
            out.raw(one.take());
        }
    }

    private static int flags(Range range) {
        return (range.lower().value() == null ? NO_LOWER : 0)
                | (range.upper().value() == null ? NO_UPPER : 0)
                | (range.lower().isInclusive() ? INCLUDES_LOWER : 0)
                | (range.upper().isInclusive() ? INCLUDES_UPPER : 0);
    }

    @Override
    public void store(WireWriter out, SqlType type, RangeSet value) {
        TypeCodec.INSTANCE.write(value.element(), out);
        out.varint(value.ranges().size());
        for (Range range : value.ranges()) {
            for (RangeBound bound : List.of(range.lower(), range.upper())) {
                ValueEncoding.write(out, value.element(), bound.value());
                out.bool(bound.isInclusive());
            }
        }
    }

    @Override
    public RangeSet load(WireReader in, SqlType type) {
        SqlType element = TypeCodec.INSTANCE.read(in);
        var ranges = new ArrayList<Range>();
        for (int left = in.count(); left > 0; left--)
            ranges.add(
                    new Range(
                            new RangeBound(ValueEncoding.read(in, element), in.bool(), true),
                            new RangeBound(ValueEncoding.read(in, element), in.bool(), false)));
        return new RangeSet(element, ranges);
    }

    /// Each bound starts with 1, 2 or 3, and 0 ends the key.
    @Override
    public void writeKey(WireWriter out, SqlType type, RangeSet value) {
        for (Range range : value.ranges()) {
            for (RangeBound bound : List.of(range.lower(), range.upper())) {
                if (bound.value() != null)
                    KeyEncoding.write(out.u8(2), value.element(), bound.value());
                out.u8(2 + bound.shift());
            }
        }
        out.u8(0);
    }

    @Override
    public long sizeBytes(RangeSet value) {
        long bytes = RANGE_BYTES;
        for (Range range : value.ranges())
            bytes +=
                    RANGE_BYTES
                            + Values.sizeBytes(range.lower().value())
                            + Values.sizeBytes(range.upper().value());
        return bytes;
    }

    @Override
    public boolean hasImmutableText(SqlType type) {
        return false;
    }

    @Override
    public @Nullable Conversion conversion(SqlType from, SqlType to) {
        return RangeTypes.isRange(from) && RangeTypes.multirangeOf(from).is(to)
                ? Conversion.immutable(CastContext.EXPLICIT, value -> value)
                : null;
    }

    @Override
    public char alignment() {
        return alignment;
    }

    @Override
    public String codecPrefix(SqlType type) {
        return isMultirange ? "multirange_" : "range_";
    }
}
