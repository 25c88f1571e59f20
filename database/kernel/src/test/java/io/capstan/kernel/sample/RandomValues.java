package io.capstan.kernel.sample;

import io.capstan.core.Bytes;
import io.capstan.core.catalog.TableEntry;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.consistency.QuorumPolicy;
import io.capstan.core.consistency.ReadPosition;
import io.capstan.core.consistency.SessionToken;
import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.id.ClientId;
import io.capstan.core.id.ClusterId;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.ReplicaId;
import io.capstan.core.id.RequestId;
import io.capstan.core.id.ShardId;
import io.capstan.core.id.TableId;
import io.capstan.core.policy.PolicyChange;
import io.capstan.core.quorum.ReplicaCount;
import io.capstan.core.random.Randomness;
import io.capstan.core.request.Expiry;
import io.capstan.core.request.FeedPage;
import io.capstan.core.request.FeedPoll;
import io.capstan.core.shard.KeyRange;
import io.capstan.core.shard.Partitioning;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.core.time.Dot;
import io.capstan.core.time.DotSet;
import io.capstan.core.time.HybridTime;
import io.capstan.core.time.LatestWrites;
import io.capstan.core.time.VectorClock;
import io.capstan.core.time.WriterIncarnation;
import io.capstan.core.trace.TraceContext;
import io.capstan.core.transaction.NumberRanges;
import io.capstan.core.version.ConflictRule;
import io.capstan.core.version.RowVersion;
import io.capstan.core.version.VersionedRow;
import io.capstan.kernel.log.Entry;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;

/// Creates random values of any record or sealed interface, component by component, so that new
/// message types are covered as soon as they are declared. Types whose constructors check more than
/// their components' types have their own generator.
public final class RandomValues {
    private static final long[] CORNERS = {0, 1, 127, 128, 16_383, 16_384, Long.MAX_VALUE};

    private final Randomness random;
    private final Map<Class<?>, Function<Randomness, Object>> generators = new LinkedHashMap<>();

    public RandomValues(Randomness random) {
        this.random = random;
        generators.put(long.class, RandomValues::number);
        generators.put(Long.class, RandomValues::number);
        generators.put(int.class, r -> (int) Math.min(number(r), Integer.MAX_VALUE));
        generators.put(boolean.class, Randomness::nextBoolean);
        generators.put(double.class, Randomness::nextDouble);
        generators.put(String.class, RandomValues::text);
        generators.put(Bytes.class, RandomValues::bytes);
        generators.put(Integer.class, r -> r.below(300));
        generators.put(Duration.class, r -> Duration.ofMillis(r.below(1_000_000_000L)));
        generators.put(HybridTime.class, r -> new HybridTime(number(r)));
        generators.put(ClientId.class, r -> new ClientId(r.nextLong()));
        generators.put(ClusterId.class, r -> new ClusterId(r.nextLong()));
        generators.put(NodeId.class, r -> new NodeId(r.nextLong()));
        generators.put(ReplicaId.class, r -> new ReplicaId(r.nextLong()));
        generators.put(ShardId.class, r -> new ShardId(r.nextLong()));
        generators.put(TableId.class, r -> new TableId(r.nextLong()));
        generators.put(TraceContext.class, RandomValues::trace);
        generators.put(KeyRange.class, RandomValues::range);
        generators.put(
                NumberRanges.class,
                r -> NumberRanges.NONE.with(number(r), number(r)).with(number(r), number(r)));
        generators.put(FeedPoll.class, new RandomFeeds(this)::poll);
        generators.put(FeedPage.class, new RandomFeeds(this)::page);
        generators.put(SessionToken.class, this::token);
        generators.put(
                WriterIncarnation.class,
                r -> new WriterIncarnation(new ReplicaId(r.nextLong()), 1 + number(r) / 2));
        generators.put(Dot.class, r -> new Dot(draw(WriterIncarnation.class), 1 + number(r) / 2));
        generators.put(VectorClock.class, this::clock);
        generators.put(DotSet.class, this::dots);
        generators.put(LatestWrites.class, RandomValues::writes);
        generators.put(RowVersion.class, this::version);
        generators.put(VersionedRow.class, this::versions);
        generators.put(ReplicaCount.class, RandomValues::replies);
        generators.put(Consistency.Bounded.class, RandomValues::bounded);
        generators.put(ShardDescriptor.class, RandomDescriptors::draw);
        generators.put(Entry.class, this::entry);
        generators.put(TablePolicy.class, this::policy);
        generators.put(PolicyChange.class, this::policyChange);
        generators.put(TableEntry.class, this::tableEntry);
        generators.put(Expiry.At.class, r -> new Expiry.At(new HybridTime(Math.max(1, number(r)))));
    }

    /// Creates a value of the type, which may be a record, an enum, a sealed interface, or a list,
    /// sorted map or optional of these.
    public Object draw(Type type) {
        if (type instanceof ParameterizedType of) return container(of);
        Class<?> kind = (Class<?>) type;
        var maker = generators.get(kind);
        if (maker != null) return maker.apply(random);
        if (kind.isEnum()) return random.pick(List.of(kind.getEnumConstants()));
        if (kind.isSealed()) return draw(random.pick(recordTypes(kind)));
        return record(kind);
    }

    public <T> T draw(Class<T> type) {
        return type.cast(draw((Type) type));
    }

    /// All records of a sealed interface, including nested interfaces, in the order of declaration.
    /// A class that is not sealed is its only element.
    public static List<Class<?>> recordTypes(Class<?> family) {
        if (!family.isSealed()) return List.of(family);
        List<Class<?>> kinds = new ArrayList<>();
        for (Class<?> kind : family.getPermittedSubclasses()) kinds.addAll(recordTypes(kind));
        return kinds;
    }

    private Object container(ParameterizedType type) {
        Type element = type.getActualTypeArguments()[0];
        if (type.getRawType() == Optional.class)
            return random.nextBoolean() ? Optional.of(draw(element)) : Optional.empty();
        if (type.getRawType() == SortedMap.class) return map(element, type);
        if (type.getRawType() != List.class)
            throw new IllegalArgumentException("cannot draw " + type);
        List<Object> values = new ArrayList<>();
        for (int i = random.below(4); i > 0; i--) values.add(draw(element));
        return values;
    }

    private Object map(Type key, ParameterizedType type) {
        TreeMap<Object, Object> values = new TreeMap<>();
        for (int i = random.below(4); i > 0; i--)
            values.put(draw(key), draw(type.getActualTypeArguments()[1]));
        return values;
    }

    private Object record(Class<?> type) {
        if (!type.isRecord()) throw new IllegalArgumentException("cannot draw " + type);
        RecordComponent[] components = type.getRecordComponents();
        Class<?>[] types = new Class<?>[components.length];
        Object[] values = new Object[components.length];
        for (int i = 0; i < components.length; i++) {
            types[i] = components[i].getType();
            values[i] = draw(components[i].getGenericType());
        }
        try {
            return type.getConstructor(types).newInstance(values);
        } catch (ReflectiveOperationException e) {
            throw new IllegalArgumentException("cannot make " + type, e);
        }
    }

    private Object entry(Randomness r) {
        return new Entry(
                Math.max(1, number(r)),
                number(r),
                draw(HybridTime.class),
                draw(Entry.Kind.class),
                bytes(r));
    }

    private Object policy(Randomness r) {
        return new TablePolicy(
                "raft",
                1 + r.below(7),
                1 + r.below(4096),
                r.pick(List.of(Partitioning.values())),
                Duration.ofMillis(r.below(1_000_000_000L)),
                draw(Consistency.class),
                r.nextBoolean() ? Optional.of(draw(Consistency.class)) : Optional.empty(),
                r.nextBoolean() ? Optional.of(draw(QuorumPolicy.class)) : Optional.empty());
    }

    private Object clock(Randomness r) {
        TreeMap<WriterIncarnation, Long> counts = new TreeMap<>();
        for (int i = r.below(3); i > 0; i--)
            counts.put(draw(WriterIncarnation.class), 1 + number(r) / 2);
        return new VectorClock(counts);
    }

    private Object dots(Randomness r) {
        DotSet dots = new DotSet();
        for (int i = r.below(4); i > 0; i--) {
            WriterIncarnation origin = draw(WriterIncarnation.class);
            long first = 1 + r.below(1_000L);
            dots.add(origin, new DotSet.Interval(first, first + r.below(100)));
            dots.add(origin, new DotSet.Interval(first + 200, first + 200 + r.below(100)));
        }
        return dots;
    }

    private Object version(Randomness r) {
        boolean deleted = r.nextBoolean();
        return new RowVersion(
                draw(Dot.class),
                draw(HybridTime.class),
                draw(RequestId.class),
                draw(HybridTime.class),
                draw(VectorClock.class),
                deleted ? Optional.empty() : Optional.of(bytes(r)),
                deleted ? HybridTime.ZERO : draw(HybridTime.class));
    }

    private Object versions(Randomness r) {
        TreeMap<Dot, RowVersion> versions = new TreeMap<>();
        for (int i = 1 + r.below(3); i > 0; i--) {
            RowVersion version = draw(RowVersion.class);
            versions.put(version.dot(), version);
        }
        return new VersionedRow(bytes(r), List.copyOf(versions.values()));
    }

    private Object tableEntry(Randomness r) {
        TableEntry any = (TableEntry) record(TableEntry.class);
        return new TableEntry(any.id(), any.name(), unmarked(any.policy()));
    }

    /// In the catalog, `conflict=crdt` is a mark that older clients skip, and that both policies of
    /// a change share. So such rows have a test of their own.
    private static TablePolicy unmarked(TablePolicy policy) {
        return policy.withProtocolText(
                policy.protocolText(),
                policy.quorum().filter(quorum -> quorum.conflict() != ConflictRule.CRDT));
    }

    /// The high bits of the number are not free in its row.
    private Object policyChange(Randomness r) {
        PolicyChange any = (PolicyChange) record(PolicyChange.class);
        return new PolicyChange(
                any.table(),
                any.number() % (1L << 48),
                any.stage(),
                unmarked(any.from()),
                unmarked(any.to()),
                any.historySince());
    }

    private static Object replies(Randomness r) {
        return r.pick(
                List.of(
                        ReplicaCount.AS_TABLE,
                        ReplicaCount.ONE,
                        ReplicaCount.MAJORITY,
                        ReplicaCount.ALL,
                        ReplicaCount.exactly(1 + r.below(9))));
    }

    /// A non-negative number, often at a value where the length of its encoding changes.
    static long number(Randomness r) {
        return r.below(3) == 0
                ? CORNERS[r.below(CORNERS.length)]
                : r.nextLong() >>> (1 + r.below(63));
    }

    static Bytes bytes(Randomness r) {
        byte[] array = new byte[r.below(12)];
        for (int i = 0; i < array.length; i++) array[i] = (byte) r.nextLong();
        return Bytes.wrap(array);
    }

    private static String text(Randomness r) {
        StringBuilder text = new StringBuilder();
        for (int i = r.below(10); i > 0; i--)
            text.appendCodePoint(r.below(4) == 0 ? 0xe0 + r.below(0x2000) : 'a' + r.below(26));
        return text.toString();
    }

    private static Object trace(Randomness r) {
        return r.nextBoolean()
                ? TraceContext.NONE
                : new TraceContext(r.nextLong(), r.nextLong(), r.nextLong());
    }

    static KeyRange range(Randomness r) {
        Bytes one = bytes(r);
        Bytes other = bytes(r);
        int order = one.compareTo(other);
        if (order == 0) return new KeyRange(one, Bytes.EMPTY);
        return order < 0 ? new KeyRange(one, other) : new KeyRange(other, one);
    }

    private Object token(Randomness r) {
        TreeMap<ShardId, ReadPosition> positions = new TreeMap<>();
        for (int i = r.below(4); i > 0; i--)
            positions.put(new ShardId(r.nextLong()), draw(ReadPosition.class));
        long seen = number(r);
        HybridTime dropped = new HybridTime(seen == 0 ? 0 : r.below(seen));
        return new SessionToken(new HybridTime(seen), dropped, positions);
    }

    private static Object writes(Randomness r) {
        LatestWrites writes = LatestWrites.allUntil(new HybridTime(number(r)));
        for (int i = r.below(4); i > 0; i--)
            writes =
                    writes.merge(
                            LatestWrites.of(
                                    new ShardId(number(r) / 4),
                                    new ReplicaId(r.below(2) == 0 ? 1 : r.nextLong()),
                                    new HybridTime(number(r) / 4)));
        return writes;
    }

    private static Object bounded(Randomness r) {
        return new Consistency.Bounded(
                Duration.ofSeconds(r.below(31_535_999), r.below(1_000_000_000)));
    }
}
