package io.capstan.redis.data.stream;

import io.capstan.core.Bytes;
import io.capstan.core.wire.WireReader;
import io.capstan.redis.rdb.PackedLists;
import io.capstan.redis.rdb.RdbReader;
import io.capstan.redis.rdb.RdbWriter;
import io.capstan.redis.resp.Numbers;
import io.capstan.redis.store.Database;
import io.capstan.redis.store.Item;
import io.capstan.redis.store.Value;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.LongStream;

/// A stream as Redis saves it: listpacks of entries, its counters, and its groups with their
/// pending entries and consumers. Revision 2 of that form added counters, and 3 the consumers'
/// activity.
public final class StreamDump {
    private static final int ENTRIES_PER_LISTPACK = 100;
    private static final int DELETED = 1;
    private static final int SAME_FIELDS = 2;

    private final Database database;
    private final StreamValue stream;

    public StreamDump(Database database, Value value) {
        this.database = database;
        stream = new StreamValue(database, value);
    }

    /// Writes revision 3.
    public void write(RdbWriter out) {
        List<Item> entries = stream.entries.all();
        out.length(Math.ceilDiv(entries.size(), ENTRIES_PER_LISTPACK));
        for (int from = 0; from < entries.size(); from += ENTRIES_PER_LISTPACK)
            writeEntries(
                    entries.subList(from, Math.min(entries.size(), from + ENTRIES_PER_LISTPACK)),
                    out);
        out.length(entries.size());
        for (StreamId id : List.of(stream.lastId, stream.firstId(), stream.maxDeletedId))
            out.length(id.millis()).length(id.sequence());
        out.length(stream.entriesAdded).length(stream.groups.size());
        for (Group group : Group.all(stream)) writeGroup(group, out);
    }

    /// The listpack names one shared field, which no entry uses.
    private void writeEntries(List<Item> entries, RdbWriter out) {
        StreamId base = StreamId.of(entries.getFirst());
        List<Bytes> packed = new ArrayList<>(numbers(entries.size(), 0, 1, 0, 0));
        for (Item entry : entries) {
            StreamId id = StreamId.of(entry);
            List<Bytes> fields = new ArrayList<>();
            for (WireReader in = new WireReader(entry.value()); in.remaining() > 0; )
                fields.add(in.bytes());
            database.spend(fields.size());
            packed.addAll(
                    numbers(
                            0,
                            id.millis() - base.millis(),
                            id.sequence() - base.sequence(),
                            fields.size() / 2));
            packed.addAll(fields);
            packed.addAll(numbers(fields.size() + 4L));
        }
        out.string(base.bytes()).string(PackedLists.listpack(packed));
    }

    private static List<Bytes> numbers(long... values) {
        return LongStream.of(values).mapToObj(Numbers::print).toList();
    }

    private static void writeGroup(Group group, RdbWriter out) {
        out.string(group.name)
                .length(group.lastId.millis())
                .length(group.lastId.sequence())
                .length(group.entriesRead)
                .length(group.pending.size());
        for (Item item : group.pending.all()) {
            Group.Delivery delivery = group.delivery(item);
            out.raw(delivery.id().bytes())
                    .littleEndian(delivery.atMillis(), 8)
                    .length(delivery.count());
        }
        out.length(group.consumers.size());
        for (Group.Member member : group.members()) {
            List<Item> pending = group.pendingOf(member).all();
            out.string(member.name())
                    .littleEndian(member.seenMillis(), 8)
                    .littleEndian(member.activeMillis(), 8)
                    .length(pending.size());
            for (Item item : pending) out.raw(StreamId.of(item).bytes());
        }
    }

    /// Fills an empty stream.
    public void read(RdbReader in, int revision) {
        for (long left = in.count(); left > 0; left--)
            readEntries(idOf(in.string()), PackedLists.readListpack(in).iterator());
        RdbReader.require(in.count() == stream.entries.size());
        StreamId lastId = id(in);
        RdbReader.require(!stream.lastId.isAfter(lastId));
        stream.lastId = lastId;
        if (revision >= 2) {
            var _ = id(in);
            stream.maxDeletedId = id(in);
            stream.entriesAdded = in.count();
        }
        for (long left = in.count(); left > 0; left--) readGroup(in, revision);
        stream.writeHeader();
    }

    private void readEntries(StreamId base, Iterator<Bytes> packed) {
        long entries = number(packed) + number(packed);
        List<Bytes> shared = new ArrayList<>();
        for (long left = number(packed); left > 0; left--) shared.add(next(packed));
        RdbReader.require(number(packed) == 0);
        for (; entries > 0; entries--) {
            long flags = number(packed);
            StreamId id =
                    new StreamId(base.millis() + number(packed), base.sequence() + number(packed));
            List<Bytes> fields = new ArrayList<>();
            if ((flags & SAME_FIELDS) != 0)
                for (Bytes name : shared) fields.addAll(List.of(name, next(packed)));
            else
                for (long left = number(packed); left > 0; left--)
                    fields.addAll(List.of(next(packed), next(packed)));
            var _ = number(packed);
            if ((flags & DELETED) != 0) continue;
            RdbReader.require(id.isAfter(stream.lastId) && !fields.isEmpty());
            stream.add(id, fields);
        }
        RdbReader.require(!packed.hasNext());
    }

    private void readGroup(RdbReader in, int revision) {
        Group group = new Group(stream, in.string(), stream.nextNumber());
        RdbReader.require(Group.find(stream, group.name) == null);
        group.lastId = id(in);
        group.entriesRead = revision >= 2 ? in.length() : stream.addedUpTo(group.lastId);
        group.write();
        Map<StreamId, Group.Delivery> unowned = new TreeMap<>();
        for (long left = in.count(); left > 0; left--) {
            StreamId id = idOf(in.raw(StreamId.BYTES));
            database.holdObjects(1);
            unowned.put(id, new Group.Delivery(id, Bytes.EMPTY, millis(in, 0), in.count()));
        }
        for (long left = in.count(); left > 0; left--) readConsumer(in, revision, group, unowned);
        RdbReader.require(unowned.isEmpty());
    }

    private void readConsumer(
            RdbReader in, int revision, Group group, Map<StreamId, Group.Delivery> unowned) {
        Bytes name = in.string();
        long seenMillis = millis(in, 0);
        RdbReader.require(group.member(name) == null);
        group.put(
                new Group.Member(
                        name,
                        stream.nextNumber(),
                        seenMillis,
                        revision >= 3 ? millis(in, -1) : seenMillis));
        for (long left = in.count(); left > 0; left--) {
            Group.Delivery delivery = unowned.remove(idOf(in.raw(StreamId.BYTES)));
            if (delivery == null) throw RdbReader.malformed();
            group.record(
                    new Group.Delivery(delivery.id(), name, delivery.atMillis(), delivery.count()));
        }
    }

    private static long millis(RdbReader in, long least) {
        return Math.clamp(in.littleEndian(8), least, Long.MAX_VALUE - 1);
    }

    private static StreamId id(RdbReader in) {
        return new StreamId(in.length(), in.length());
    }

    private static StreamId idOf(Bytes raw) {
        RdbReader.require(raw.length() == StreamId.BYTES);
        return StreamId.at(raw, 0);
    }

    private static Bytes next(Iterator<Bytes> packed) {
        RdbReader.require(packed.hasNext());
        return packed.next();
    }

    private static long number(Iterator<Bytes> packed) {
        return Numbers.integer(next(packed)).orElseThrow(RdbReader::malformed);
    }
}
