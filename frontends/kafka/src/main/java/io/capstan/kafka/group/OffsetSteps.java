package io.capstan.kafka.group;

import io.capstan.client.Promise.Nothing;
import io.capstan.core.Bytes;
import io.capstan.core.wire.MalformedDataException;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import io.capstan.kafka.program.Code;
import io.capstan.kafka.program.Marker;
import io.capstan.kafka.program.Producer;
import io.capstan.kafka.program.Slot;
import io.capstan.kafka.program.Step;
import io.capstan.kafka.program.Suspect;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;

/// The steps on a group's committed offsets.
///
/// | key | row |
/// | --- | --- |
/// | `o`, group, topic, partition | a committed offset |
/// | `p`, group, producer id, topic, partition | one that waits for its transaction's marker |
/// | `f`, group, producer id | the producer's last transaction that has ended here |
public final class OffsetSteps {
    private OffsetSteps() {}

    /// `time` orders the commits of a partition; `transaction` is as in [Marker], or 0.
    record Stored(Offset offset, long time, long transaction) {}

    record Ended(long transaction) {}

    public record TopicPartition(String topic, int partition) {
        public static TopicPartition of(Offset offset) {
            return new TopicPartition(offset.topic(), offset.partition());
        }

        Bytes after(Bytes keys) {
            return new WireWriter().raw(keys).text(topic).i32(partition).take();
        }
    }

    private static Bytes keysOf(Group group, char kind, long producerId) {
        return group.keys(kind).concat(Bytes.ofLong(producerId));
    }

    private static boolean hasEnded(Group group, long producerId, long transaction) {
        return group.slot
                .get(keysOf(group, 'f', producerId), Ended.class)
                .filter(ended -> ended.transaction >= transaction)
                .isPresent();
    }

    /// A client that uses no membership has a negative generation. Without a transaction, its
    /// number is 0.
    @Step.Kind(number = 50, mode = Step.Mode.FREEING)
    public record Commit(
            String group,
            MemberName name,
            int generation,
            long producerId,
            long transaction,
            List<Offset> offsets)
            implements Step<Nothing> {
        @Override
        public Nothing run(Slot slot) {
            Optional<Group> found = Group.find(slot, group);
            Code.ILLEGAL_GENERATION.unless(found.isPresent() || generation < 0);
            Group its = found.orElse(Group.empty(slot, group));
            Optional<Member> member = committer(its);
            if (transaction != 0)
                Code.INVALID_TXN_STATE.unless(!hasEnded(its, producerId, transaction));
            else {
                Code.REBALANCE_IN_PROGRESS.unless(its.phase != Phase.ASSIGNING);
                member.ifPresent(its::renewSession);
            }
            Bytes keys = transaction == 0 ? its.keys('o') : keysOf(its, 'p', producerId);
            for (Offset each : offsets)
                slot.put(
                        TopicPartition.of(each).after(keys),
                        new Stored(each, slot.rows().time().value(), transaction));
            if (its.phase == Phase.EMPTY) its.save();
            return Nothing.NOTHING;
        }

        private Optional<Member> committer(Group its) {
            if (generation < 0 && its.phase == Phase.EMPTY) return Optional.empty();
            if (generation >= 0 || !name.id().isEmpty() || name.instance().isPresent())
                return Optional.of(its.member(name, generation));
            Code.UNKNOWN_MEMBER_ID.unless(transaction != 0);
            return Optional.empty();
        }

        @Override
        public int bytes() {
            return offsets.stream()
                    .mapToInt(each -> 64 + each.topic().length() + each.metadata().length())
                    .sum();
        }
    }

    /// Commits or drops a transaction's offsets. False if some are left for another step.
    @Step.Kind(number = 51, mode = Step.Mode.FREEING)
    public record MarkOffsets(String group, Marker marker) implements Step<Boolean> {
        @Override
        public Boolean run(Slot slot) {
            Group its = Group.empty(slot, group);
            long producerId = marker.producer().id();
            if (!hasEnded(its, producerId, marker.transaction()))
                slot.put(
                        keysOf(its, 'f', producerId),
                        new Ended(marker.transaction()),
                        Producer.MEMORY);
            return visit(
                    slot,
                    keysOf(its, 'p', producerId),
                    (key, pending) -> {
                        if (pending.transaction > marker.transaction()) return;
                        slot.rows().delete(key);
                        Bytes committed = TopicPartition.of(pending.offset).after(its.keys('o'));
                        if (marker.commits()
                                && pending.transaction == marker.transaction()
                                && slot.get(committed, Stored.class)
                                        .filter(later -> later.time > pending.time)
                                        .isEmpty()) slot.put(committed, pending);
                    });
        }
    }

    @Step.Kind(number = 56, mode = Step.Mode.FREEING)
    public record AbortOrphan(String group, Suspect orphan) implements Step<Boolean> {
        @Override
        public Boolean run(Slot slot) {
            return new MarkOffsets(group, orphan.abortIn(slot)).run(slot);
        }
    }

    /// Tells whether it has reached the last row with these keys before it had done enough.
    private static boolean visit(Slot slot, Bytes keys, BiConsumer<Bytes, Stored> visitor) {
        boolean[] isComplete = {true};
        slot.scan(
                keys,
                keys,
                Stored.class,
                (key, stored) -> {
                    visitor.accept(key, stored);
                    isComplete[0] = !slot.hasDoneEnough();
                    return isComplete[0];
                });
        return isComplete[0];
    }

    /// `pending`: the partitions whose offsets an unfinished transaction may change.
    public record Offsets(
            List<Offset> committed, List<TopicPartition> pending, List<Suspect> suspects) {}

    /// Reads the offsets of these partitions, or all.
    @Step.Kind(number = 52, mode = Step.Mode.QUERY)
    public record ReadOffsets(String group, Optional<List<TopicPartition>> partitions)
            implements Step<Offsets> {
        @Override
        public Offsets run(Slot slot) {
            Group its = Group.empty(slot, group);
            List<Offset> committed =
                    partitions.isEmpty()
                            ? all(slot, its.keys('o'))
                            : partitions.get().stream()
                                    .flatMap(each ->
                                            slot
                                                    .get(each.after(its.keys('o')), Stored.class)
                                                    .stream())
                                    .map(Stored::offset)
                                    .toList();
            Bytes keys = its.keys('p');
            List<TopicPartition> pending = new ArrayList<>();
            SortedMap<Long, Long> transactions = new TreeMap<>();
            slot.scan(
                    keys,
                    keys,
                    Stored.class,
                    (key, stored) -> {
                        transactions.merge(
                                key.longAt(keys.length()), stored.transaction, Math::min);
                        return pending.add(TopicPartition.of(stored.offset));
                    });
            List<Suspect> suspects = new ArrayList<>();
            transactions.forEach((producerId, number) ->
                    Suspect.of(slot, new Producer(producerId, 0), number).ifPresent(suspects::add));
            return new Offsets(committed, pending, suspects);
        }

        private static List<Offset> all(Slot slot, Bytes keys) {
            List<Offset> found = new ArrayList<>();
            slot.scan(keys, keys, Stored.class, (_, stored) -> found.add(stored.offset));
            return found;
        }
    }

    /// Gives the topics whose offsets stay, because members read them.
    @Step.Kind(number = 53, mode = Step.Mode.FREEING)
    public record DeleteOffsets(String group, List<TopicPartition> partitions)
            implements Step<List<String>> {
        @Override
        public List<String> run(Slot slot) {
            Group its = Group.find(slot, group).orElseThrow(Code.GROUP_ID_NOT_FOUND::rejection);
            Code.NON_EMPTY_GROUP.unless(
                    its.phase == Phase.EMPTY || its.protocolType.equals("consumer"));
            List<String> topics =
                    partitions.stream().map(TopicPartition::topic).distinct().toList();
            Set<String> read = new TreeSet<>();
            for (Member member : its.members)
                read.addAll(topicsIn(its.chosenMetadataOf(member)).orElse(topics));
            for (TopicPartition each : partitions)
                if (!read.contains(each.topic)) slot.rows().delete(each.after(its.keys('o')));
            // Or the transaction's marker would bring the offset back.
            Set<TopicPartition> deleted = new LinkedHashSet<>(partitions);
            slot.scan(
                    its.keys('p'),
                    its.keys('p'),
                    Stored.class,
                    (key, pending) -> {
                        if (deleted.contains(TopicPartition.of(pending.offset))
                                && !read.contains(pending.offset.topic())) slot.rows().delete(key);
                        return true;
                    });
            return topics.stream().filter(read::contains).toList();
        }

        /// A subscription begins with its version and its topics. Empty if the metadata is none.
        private static Optional<List<String>> topicsIn(Bytes metadata) {
            try {
                var in = new WireReader(metadata);
                in.raw(Short.BYTES);
                List<String> topics = new ArrayList<>();
                for (int left = in.i32(); left > 0; left--)
                    topics.add(in.raw(in.u8() << Byte.SIZE | in.u8()).utf8());
                return Optional.of(topics);
            } catch (MalformedDataException _) {
                return Optional.empty();
            }
        }

        @Override
        public int bytes() {
            return partitions.stream().mapToInt(each -> 8 + each.topic.length()).sum();
        }
    }

    /// False if some of its offsets are left for another step.
    @Step.Kind(number = 54, mode = Step.Mode.FREEING)
    public record DeleteGroup(String group) implements Step<Boolean> {
        @Override
        public Boolean run(Slot slot) {
            Group its = Group.find(slot, group).orElseThrow(Code.GROUP_ID_NOT_FOUND::rejection);
            Code.NON_EMPTY_GROUP.unless(its.phase == Phase.EMPTY);
            BiConsumer<Bytes, Stored> deletion = (key, _) -> slot.rows().delete(key);
            if (!visit(slot, its.keys('o'), deletion) || !visit(slot, its.keys('p'), deletion))
                return false;
            slot.rows().delete(slot.key('g', Bytes.utf8(group)));
            return true;
        }
    }

    /// The deadline of an empty group.
    @Step.Kind(number = 55, mode = Step.Mode.DEADLINE)
    public record ExpireGroup(String group) implements Step<Nothing> {
        @Override
        public Nothing run(Slot slot) {
            Group its =
                    Group.find(slot, group)
                            .filter(found -> found.phase == Phase.EMPTY)
                            .orElseThrow(Code.NON_EMPTY_GROUP::rejection);
            // A restore must not bring back offsets that expire before their consumers have
            // connected.
            long dueMillis =
                    Math.max(its.usedMillis, slot.epoch().millis())
                            + Group.KEPT_WITH_OFFSETS.toMillis();
            if (slot.nowMillis() < dueMillis
                    && (hasRows(slot, its.keys('o')) || hasRows(slot, its.keys('p'))))
                its.expireAt(dueMillis);
            else if (!new DeleteGroup(group).run(slot)) its.expireAt(slot.nowMillis());
            return Nothing.NOTHING;
        }

        private static boolean hasRows(Slot slot, Bytes keys) {
            List<Stored> first = new ArrayList<>();
            slot.scan(keys, keys, Stored.class, (_, stored) -> !first.add(stored));
            return !first.isEmpty();
        }
    }
}
