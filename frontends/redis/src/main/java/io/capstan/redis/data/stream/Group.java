package io.capstan.redis.data.stream;

import io.capstan.core.Bytes;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import io.capstan.redis.command.Call;
import io.capstan.redis.resp.RedisError;
import io.capstan.redis.resp.Reply;
import io.capstan.redis.resp.Texts;
import io.capstan.redis.store.Database;
import io.capstan.redis.store.Item;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// A consumer group: how far it has read, its consumers, and the entries that they have received
/// and not acknowledged. Each of those is in the group's section and in its consumer's.
final class Group {
    /// A consumer. `activeMillis` is -1 until it gets an entry.
    record Member(Bytes name, long number, long seenMillis, long activeMillis) {
        static Member read(Bytes name, Bytes row) {
            WireReader in = new WireReader(row);
            return new Member(name, in.varint(), in.varint(), in.varint() - 1);
        }
    }

    /// The last delivery of a pending entry, and how many there were.
    record Delivery(StreamId id, Bytes consumer, long atMillis, long count) {
        static Delivery read(StreamId id, Bytes row) {
            WireReader in = new WireReader(row);
            return new Delivery(id, in.bytes(), in.varint(), in.varint());
        }

        /// The same entry, delivered once more.
        Delivery repeated(Bytes to, long nowMillis) {
            return new Delivery(id, to, nowMillis, count == Long.MAX_VALUE ? count : count + 1);
        }
    }

    final StreamValue stream;
    final Bytes name;
    final Section consumers;
    final Section pending;

    StreamId lastId = StreamId.MIN;
    long entriesRead = StreamValue.UNKNOWN;

    private final long number;
    private final Section byConsumer;

    Group(StreamValue stream, Bytes name, long number) {
        this.stream = stream;
        this.name = name;
        this.number = number;
        consumers = stream.section(Section.CONSUMERS).part(number);
        pending = stream.section(Section.PENDING).part(number);
        byConsumer = stream.section(Section.PENDING_BY_CONSUMER).part(number);
    }

    static @Nullable Group find(@Nullable StreamValue stream, Bytes name) {
        Bytes row = stream == null ? null : stream.groups.get(name);
        return stream == null || row == null ? null : read(stream, name, row);
    }

    /// `where` ends the error's text.
    static Group require(Database database, Bytes key, Bytes name, String where) {
        Group group = find(StreamValue.find(database, key), name);
        if (group != null) return group;
        throw new RedisError(
                String.format(
                        Locale.ROOT,
                        "NOGROUP No such key '%s' or consumer group '%s'%s",
                        Texts.quoted(key),
                        Texts.quoted(name),
                        where));
    }

    /// The group that a subcommand of `XGROUP` or `XINFO` names.
    static Group require(StreamValue stream, Call call) {
        Group group = find(stream, call.get(3));
        if (group != null) return group;
        throw new RedisError(
                String.format(
                        Locale.ROOT,
                        "NOGROUP No such consumer group '%s' for key name '%s'",
                        Texts.quoted(call.get(3)),
                        Texts.quoted(call.get(2))));
    }

    static List<Group> all(StreamValue stream) {
        return stream.groups.all().stream()
                .map(item -> read(stream, stream.groups.nameOf(item), item.value()))
                .toList();
    }

    private static Group read(StreamValue stream, Bytes name, Bytes row) {
        WireReader in = new WireReader(row);
        Group group = new Group(stream, name, in.varint());
        group.lastId = StreamId.read(in);
        group.entriesRead = in.bool() ? in.varint() : StreamValue.UNKNOWN;
        return group;
    }

    void write() {
        WireWriter out = new WireWriter(32).varint(number).bytes(lastId.bytes());
        out.bool(entriesRead >= 0).varint(Math.max(entriesRead, 0));
        stream.groups.put(name, out.take());
    }

    void destroy() {
        stream.groups.remove(name);
        consumers.clear();
        pending.clear();
        byConsumer.clear();
    }

    /// Moves on to the next entry.
    void advance(StreamId id) {
        if (!isCounting() || stream.firstId().isAfter(lastId)) entriesRead = stream.addedUpTo(id);
        else if (entriesRead < Long.MAX_VALUE) entriesRead++;
        lastId = id;
    }

    /// How many entries the group has yet to read, or null if deletions hide that.
    Reply lag() {
        if (stream.entriesAdded == 0) return Reply.of(0);
        long read = isCounting() ? entriesRead : stream.addedUpTo(lastId);
        return read == StreamValue.UNKNOWN ? Reply.NULL : Reply.of(stream.entriesAdded - read);
    }

    /// Whether [#entriesRead] is known, and `XDEL` has removed nothing from [#lastId] on.
    private boolean isCounting() {
        return entriesRead != StreamValue.UNKNOWN && !stream.hasGapFrom(lastId);
    }

    @Nullable Member member(Bytes consumer) {
        Bytes row = consumers.get(consumer);
        return row == null ? null : Member.read(consumer, row);
    }

    List<Member> members() {
        return consumers.all().stream()
                .map(item -> Member.read(consumers.nameOf(item), item.value()))
                .toList();
    }

    /// Notes that a consumer has asked for entries or, if `isActive`, got some. A new name creates
    /// a consumer.
    Member see(Bytes consumer, boolean isActive) {
        Member old = member(consumer);
        if (old == null) stream.announce("xgroup-createconsumer");
        long id = old == null ? stream.nextNumber() : old.number;
        long now = stream.nowMillis();
        long active = isActive ? now : old == null ? -1 : old.activeMillis;
        Member member = new Member(consumer, id, now, active);
        put(member);
        return member;
    }

    void put(Member member) {
        consumers.put(
                member.name,
                new WireWriter(24)
                        .varint(member.number)
                        .varint(member.seenMillis)
                        .varint(member.activeMillis + 1)
                        .take());
    }

    /// Returns how many entries were pending for it.
    long remove(Member member) {
        List<Item> items = pendingOf(member).all();
        for (Item item : items) pending.remove(StreamId.of(item).bytes());
        pendingOf(member).clear();
        consumers.remove(member.name);
        return items.size();
    }

    Section pendingOf(Member member) {
        return byConsumer.part(member.number);
    }

    @Nullable Delivery delivery(StreamId id) {
        Bytes row = pending.get(id.bytes());
        return row == null ? null : Delivery.read(id, row);
    }

    /// For an item of the group's or a consumer's pending entries.
    Delivery delivery(Item item) {
        return item.value().isEmpty()
                ? Objects.requireNonNull(delivery(StreamId.of(item)))
                : Delivery.read(StreamId.of(item), item.value());
    }

    /// Makes an entry pending for a consumer that exists, and for no other.
    void record(Delivery delivery) {
        Delivery old = delivery(delivery.id);
        Bytes id = delivery.id.bytes();
        if (old == null || !old.consumer.equals(delivery.consumer)) {
            if (old != null) ownerOf(old).remove(id);
            ownerOf(delivery).put(id, Bytes.EMPTY);
        }
        WireWriter out = new WireWriter(32).bytes(delivery.consumer);
        pending.put(id, out.varint(delivery.atMillis).varint(delivery.count).take());
    }

    boolean acknowledge(StreamId id) {
        Delivery delivery = delivery(id);
        if (delivery == null) return false;
        ownerOf(delivery).remove(id.bytes());
        return pending.remove(id.bytes());
    }

    long idleMillis(Delivery delivery) {
        return Math.max(stream.nowMillis() - delivery.atMillis, 0);
    }

    private Section ownerOf(Delivery delivery) {
        return pendingOf(Objects.requireNonNull(member(delivery.consumer)));
    }
}
