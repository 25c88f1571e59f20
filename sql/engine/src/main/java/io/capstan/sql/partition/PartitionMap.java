package io.capstan.sql.partition;

import io.capstan.core.Bytes;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import io.capstan.sql.relation.IndexRange;
import io.capstan.sql.schema.PartitionBound;
import io.capstan.sql.schema.PartitionKey;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.type.PartitionHash;
import io.capstan.sql.type.SqlType;
import io.capstan.sql.type.ValueEncoding;
import io.capstan.sql.type.Values;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// The partitions of one partitioned table, by the values of its key.
///
/// Invariant: no two partitions take the same key, and the default partition takes all the rest.
public final class PartitionMap {
    private static final int NONE = -1;

    private record Span(KeyPoint from, KeyPoint to, int partition) {}

    private final PartitionKey.Strategy strategy;
    private final List<SqlType> types;
    private final List<TableDefinition> partitions;
    private final NavigableMap<Object, Integer> byValue;
    private final NavigableMap<KeyPoint, Span> byStart;

    /// By modulus, then by remainder.
    private final NavigableMap<Integer, Map<Integer, Integer>> byHash = new TreeMap<>();

    private int ofNull = NONE;
    private int ofRest = NONE;

    public PartitionMap(
            PartitionKey.Strategy strategy, List<SqlType> types, List<TableDefinition> children) {
        this.strategy = strategy;
        this.types = types;
        byValue = new TreeMap<>(Values.comparator(types.getFirst()));
        byStart = new TreeMap<>(this::compare);
        partitions =
                children.stream()
                        .map(child -> Map.entry(child, sortKey(child)))
                        .sorted((a, b) -> compare(a.getValue(), b.getValue()))
                        .map(Map.Entry::getKey)
                        .toList();
        for (int i = 0; i < partitions.size(); i++) add(boundOf(partitions.get(i)), i);
    }

    private static PartitionBound boundOf(TableDefinition partition) {
        return Objects.requireNonNull(partition.traits().bound());
    }

    /// PostgreSQL reads partitions in the order of their bounds, so rows come in the same order.
    private KeyPoint sortKey(TableDefinition partition) {
        return switch (boundOf(partition)) {
            case PartitionBound.Default _ -> new KeyPoint(List.of(), 2);
            case PartitionBound.Range range -> KeyPoint.of(range.from(), types);
            case PartitionBound.Hash hash -> new KeyPoint(List.of(), hash.remainder());
            case PartitionBound.In list -> {
                Object least = null;
                for (Bytes each : list.values()) {
                    Object value = decode(each, types.getFirst());
                    if (Values.compareNullsLast(types.getFirst(), value, least) < 0) least = value;
                }
                yield least == null ? new KeyPoint(List.of(), 1) : new KeyPoint(List.of(least), 0);
            }
        };
    }

    private void add(PartitionBound bound, int partition) {
        switch (bound) {
            case PartitionBound.Default _ -> ofRest = partition;
            case PartitionBound.In list -> {
                for (Bytes each : list.values()) {
                    Object value = decode(each, types.getFirst());
                    if (value == null) ofNull = partition;
                    else byValue.put(value, partition);
                }
            }
            case PartitionBound.Range range -> {
                var span =
                        new Span(
                                KeyPoint.of(range.from(), types),
                                KeyPoint.of(range.to(), types),
                                partition);
                byStart.put(span.from(), span);
            }
            case PartitionBound.Hash hash ->
                    byHash.computeIfAbsent(hash.modulus(), _ -> new TreeMap<>())
                            .put(hash.remainder(), partition);
        }
    }

    public static Bytes encode(@Nullable Object value, SqlType type) {
        var out = new WireWriter();
        ValueEncoding.write(out, type, value);
        return out.take();
    }

    static @Nullable Object decode(Bytes value, SqlType type) {
        return ValueEncoding.read(new WireReader(value), type);
    }

    private int compare(KeyPoint one, KeyPoint other) {
        return one.compareTo(other, types);
    }

    public List<SqlType> types() {
        return types;
    }

    /// In the order of their bounds. The numbers that other methods return are positions in it.
    public List<TableDefinition> partitions() {
        return partitions;
    }

    public Optional<TableDefinition> defaultPartition() {
        return at(ofRest);
    }

    private Optional<TableDefinition> at(int partition) {
        return partition == NONE ? Optional.empty() : Optional.of(partitions.get(partition));
    }

    /// The partition that takes this key, or -1.
    public int find(List<@Nullable Object> key) {
        int found = findNamed(key);
        return found == NONE ? ofRest : found;
    }

    private int findNamed(List<@Nullable Object> key) {
        return switch (strategy) {
            case LIST ->
                    key.getFirst() == null ? ofNull : byValue.getOrDefault(key.getFirst(), NONE);
            case RANGE -> {
                List<Object> values = withoutNulls(key);
                yield values.size() < key.size() ? NONE : spanAt(new KeyPoint(values, 0));
            }
            case HASH -> {
                long hash = PartitionHash.of(types, key);
                for (Map.Entry<Integer, Map<Integer, Integer>> each : byHash.entrySet()) {
                    Integer found =
                            each.getValue().get((int) Long.remainderUnsigned(hash, each.getKey()));
                    if (found != null) yield found;
                }
                yield NONE;
            }
        };
    }

    private static List<Object> withoutNulls(List<@Nullable Object> values) {
        List<Object> present = new ArrayList<>();
        for (Object value : values) if (value != null) present.add(value);
        return present;
    }

    private int spanAt(KeyPoint point) {
        Map.Entry<KeyPoint, Span> before = byStart.floorEntry(point);
        return before != null && compare(point, before.getValue().to()) < 0
                ? before.getValue().partition()
                : NONE;
    }

    /// Adds the partitions that can have a key in the range. It may add too many.
    public void select(IndexRange range, BitSet selected) {
        if (range.prefix().size() == types.size()) {
            int found = find(range.prefix());
            if (found != NONE) selected.set(found);
        } else if (strategy == PartitionKey.Strategy.HASH
                || (range.prefix().isEmpty() && range.lower() == null && range.upper() == null)) {
            selected.set(0, partitions.size());
        } else {
            boolean hasGap =
                    strategy == PartitionKey.Strategy.LIST
                            ? selectValues(range, selected)
                            : selectSpans(range, selected);
            if (hasGap && ofRest != NONE) selected.set(ofRest);
        }
    }

    private boolean selectValues(IndexRange range, BitSet selected) {
        KeyPoint low = end(List.of(), range.lower(), -1);
        KeyPoint high = end(List.of(), range.upper(), 1);
        byValue.forEach((value, partition) -> {
            var point = new KeyPoint(List.of(value), 0);
            if (compare(low, point) <= 0 && compare(point, high) <= 0) selected.set(partition);
        });
        return true;
    }

    /// Returns whether some keys in the range belong to no span.
    private boolean selectSpans(IndexRange range, BitSet selected) {
        List<Object> prefix = withoutNulls(range.prefix());
        if (prefix.size() < range.prefix().size()) return true;
        KeyPoint low = end(prefix, range.lower(), -1);
        KeyPoint high = end(prefix, range.upper(), 1);
        boolean mayHaveNull =
                prefix.size() + 1 < types.size()
                        || (range.lower() == null && range.upper() == null);
        boolean hasGap = mayHaveNull;
        KeyPoint covered = low;
        for (Span span : byStart.values()) {
            if (compare(span.from(), high) > 0 || compare(span.to(), low) <= 0) continue;
            selected.set(span.partition());
            hasGap |= compare(span.from(), covered) > 0;
            covered = span.to();
        }
        return hasGap || compare(covered, high) <= 0;
    }

    private KeyPoint end(List<Object> prefix, IndexRange.@Nullable Bound bound, int outwards) {
        if (bound == null) return new KeyPoint(prefix, outwards);
        List<Object> values = new ArrayList<>(prefix);
        values.add(bound.value());
        return new KeyPoint(
                values,
                !bound.inclusive() ? -outwards : values.size() == types.size() ? 0 : outwards);
    }

    public boolean isEmpty(PartitionBound.Range range) {
        return compare(KeyPoint.of(range.from(), types), KeyPoint.of(range.to(), types)) >= 0;
    }

    /// A partition that has a key of this bound.
    public Optional<TableDefinition> overlapping(PartitionBound bound) {
        IntStream found =
                switch (bound) {
                    case PartitionBound.Default _ -> IntStream.of(ofRest);
                    case PartitionBound.In list ->
                            list.values().stream()
                                    .mapToInt(value ->
                                            findNamed(
                                                    Collections.singletonList(
                                                            decode(value, types.getFirst()))));
                    case PartitionBound.Range range -> {
                        KeyPoint from = KeyPoint.of(range.from(), types);
                        KeyPoint to = KeyPoint.of(range.to(), types);
                        yield byStart.values().stream()
                                .filter(span ->
                                        compare(span.from(), to) < 0
                                                && compare(from, span.to()) < 0)
                                .mapToInt(Span::partition);
                    }
                    case PartitionBound.Hash hash ->
                            IntStream.range(0, partitions.size())
                                    .filter(i ->
                                            overlap(
                                                    hash,
                                                    (PartitionBound.Hash)
                                                            boundOf(partitions.get(i))));
                };
        return at(found.filter(partition -> partition != NONE).findFirst().orElse(NONE));
    }

    /// One modulus divides the other.
    private static boolean overlap(PartitionBound.Hash one, PartitionBound.Hash other) {
        int smaller = Math.min(one.modulus(), other.modulus());
        return one.remainder() % smaller == other.remainder() % smaller;
    }
}
