package io.capstan.redis.data.stream;

import io.capstan.core.Bytes;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import io.capstan.redis.resp.RedisError;
import io.capstan.redis.resp.Reply;
import io.capstan.redis.store.Database;
import io.capstan.redis.store.Item;
import io.capstan.redis.store.Type;
import io.capstan.redis.store.Value;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A stream. Its counters are the header of its value. Its entries, groups, consumers and pending
/// entries are [Section]s of the value's tree.
final class StreamValue {
    /// A count of entries that deletions have made unknowable.
    static final long UNKNOWN = -1;

    final Section entries;
    final Section groups;

    StreamId lastId = StreamId.MIN;
    StreamId maxDeletedId = StreamId.MIN;
    long entriesAdded;

    private final Database database;
    private final Value value;

    /// Of the groups and consumers. Keys hold these numbers, which are shorter than names.
    private long lastNumber;

    StreamValue(Database database, Value value) {
        this.database = database;
        this.value = value;
        entries = section(Section.ENTRIES);
        groups = section(Section.GROUPS);
        if (value.header().isEmpty()) return;
        WireReader in = new WireReader(value.header());
        lastId = StreamId.read(in);
        maxDeletedId = StreamId.read(in);
        entriesAdded = in.varint();
        lastNumber = in.varint();
    }

    /// Throws `WRONGTYPE` for another type.
    static @Nullable StreamValue find(Database database, Bytes key) {
        Value value = database.find(key, Type.STREAM);
        return value == null ? null : new StreamValue(database, value);
    }

    static StreamValue require(Database database, Bytes key) {
        StreamValue stream = find(database, key);
        if (stream == null) throw RedisError.noSuchKey();
        return stream;
    }

    static StreamValue create(Database database, Bytes key) {
        return new StreamValue(database, database.create(key, Type.STREAM));
    }

    Section section(int kind) {
        return Section.of(value.tree(), kind);
    }

    long nextNumber() {
        return ++lastNumber;
    }

    long nowMillis() {
        return database.nowMillis();
    }

    void add(StreamId id, List<Bytes> fields) {
        WireWriter out = new WireWriter(64);
        for (Bytes field : fields) out.bytes(field);
        entries.put(id.bytes(), out.take());
        lastId = id;
        if (entriesAdded < Long.MAX_VALUE) entriesAdded++;
    }

    boolean has(StreamId id) {
        return entries.get(id.bytes()) != null;
    }

    /// 0-0 if there is no entry.
    StreamId firstId() {
        return entries.size() == 0 ? StreamId.MIN : StreamId.of(entries.first());
    }

    /// Whether `XDEL` may have left a gap at or after this id.
    boolean hasGapFrom(StreamId id) {
        return !maxDeletedId.equals(StreamId.MIN)
                && !id.isAfter(maxDeletedId)
                && entries.size() > 0;
    }

    /// How many entries were ever added up to this id, or [#UNKNOWN].
    long addedUpTo(StreamId id) {
        if (entriesAdded == 0) return 0;
        if (id.isAfter(lastId)) return UNKNOWN;
        long length = entries.size();
        if (length == 0 || id.equals(lastId)) return entriesAdded;
        if (!id.equals(StreamId.MIN) && maxDeletedId.isAfter(id)) return UNKNOWN;
        if (hasGapFrom(firstId()) || id.isAfter(firstId())) return UNKNOWN;
        return entriesAdded - length + (id.equals(firstId()) ? 1 : 0);
    }

    /// The id with its fields, which are null if the entry has been deleted.
    Reply entry(StreamId id) {
        Bytes fields = entries.get(id.bytes());
        return Reply.array(id.reply(), fields == null ? Reply.NULL_ARRAY : fields(fields));
    }

    Reply entry(Item item) {
        return Reply.array(StreamId.of(item).reply(), fields(item.value()));
    }

    Reply entries(List<Item> items) {
        return new Reply.Array(items.stream().map(this::entry).toList());
    }

    private Reply fields(Bytes encoded) {
        database.spend(encoded.length() / 64);
        List<Reply> fields = new ArrayList<>();
        for (WireReader in = new WireReader(encoded); in.remaining() > 0; ) {
            database.spend(1);
            fields.add(Reply.of(in.bytes()));
        }
        return new Reply.Array(fields);
    }

    /// Records a change that `WATCH` and blocked readers notice.
    void save() {
        writeHeader();
        database.save(value);
    }

    /// Records a change that they ignore, such as one of a group.
    void store() {
        writeHeader();
        database.store(value);
    }

    void announce(String event) {
        database.notifications().send('t', event, value.key());
    }

    void writeHeader() {
        WireWriter out = new WireWriter(48).bytes(lastId.bytes()).bytes(maxDeletedId.bytes());
        value.setHeader(out.varint(entriesAdded).varint(lastNumber).take());
    }
}
