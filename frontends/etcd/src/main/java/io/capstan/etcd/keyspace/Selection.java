package io.capstan.etcd.keyspace;

import io.capstan.etcd.message.Header;
import io.capstan.etcd.message.KeyValue;
import io.capstan.etcd.message.Kv.RangeRequest;
import io.capstan.etcd.message.Kv.RangeResponse;
import io.capstan.etcd.message.Kv.SortOrder;
import io.capstan.etcd.message.Kv.SortTarget;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Counts, filters, sorts and cuts the keys of a range, which it is given in order.
///
/// Like etcd, it sorts only the first `limit + 1` keys if the request has a sort target but no
/// order. Keys that are equal by the target stay in their order.
public final class Selection {
    private static final int MAX_COUNT = 150_000;
    private static final long OBJECT_BYTES = 96;

    private final RangeRequest request;
    private final boolean isFiltered;
    private final List<KeyValue> kept = new ArrayList<>();
    private long count;
    private long bytes;

    public Selection(RangeRequest request) {
        this.request = request;
        isFiltered =
                (request.minModRevision()
                                | request.maxModRevision()
                                | request.minCreateRevision()
                                | request.maxCreateRevision())
                        != 0;
    }

    public boolean needsValues() {
        return !request.countOnly()
                && (!request.keysOnly() || request.sortTarget() == SortTarget.VALUE);
    }

    /// Counts the key, and returns whether it must be [added][#add].
    public boolean counts(KeyValue kv) {
        count++;
        if (request.countOnly()) return false;
        boolean needsAll =
                request.limit() <= 0 || isFiltered || request.sortOrder() != SortOrder.NONE;
        return (needsAll || kept.size() <= request.limit())
                && isWithin(kv.modRevision(), request.minModRevision(), request.maxModRevision())
                && isWithin(
                        kv.createRevision(),
                        request.minCreateRevision(),
                        request.maxCreateRevision());
    }

    private static boolean isWithin(long revision, long min, long max) {
        return (min == 0 || revision >= min) && (max == 0 || revision <= max);
    }

    public void add(KeyValue kv) {
        kept.add(needsValues() ? kv : kv.withoutValue());
        bytes += bytes(kept.getLast());
        if (request.limit() <= 0 || kept.size() / 2 - 1 <= request.limit()) return;
        sort();
        while (kept.size() - 1 > request.limit()) bytes -= bytes(kept.removeLast());
    }

    /// At least the size of the keys that it holds, in protobuf.
    public long bytes() {
        return bytes;
    }

    /// About what those keys take on the heap.
    public long heapBytes() {
        return bytes + OBJECT_BYTES * kept.size();
    }

    /// Whether it holds more than this, or has counted more than one run of the program should.
    boolean exceeds(long maxBytes) {
        return bytes > maxBytes || count > MAX_COUNT;
    }

    public static long bytes(KeyValue kv) {
        return 56L + kv.key().length() + kv.value().length();
    }

    public RangeResponse response(@Nullable Header header) {
        sort();
        boolean isCut = request.limit() > 0 && kept.size() > request.limit();
        List<KeyValue> kvs = isCut ? kept.subList(0, (int) request.limit()) : kept;
        if (request.keysOnly()) kvs.replaceAll(KeyValue::withoutValue);
        return new RangeResponse(header, kvs, isCut, count);
    }

    private void sort() {
        if (kept.size() < 2) return;
        Comparator<KeyValue> order =
                switch (request.sortTarget()) {
                    case KEY, UNRECOGNIZED -> Comparator.comparing(KeyValue::key);
                    case VERSION -> Comparator.comparingLong(KeyValue::version);
                    case CREATE -> Comparator.comparingLong(KeyValue::createRevision);
                    case MOD -> Comparator.comparingLong(KeyValue::modRevision);
                    case VALUE -> Comparator.comparing(KeyValue::value);
                };
        kept.sort(request.sortOrder() == SortOrder.DESCEND ? order.reversed() : order);
    }
}
