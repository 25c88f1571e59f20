package io.capstan.redis.data.dump;

import io.capstan.core.Bytes;
import io.capstan.redis.data.NumberedMembers;
import io.capstan.redis.data.stream.StreamDump;
import io.capstan.redis.data.string.StringValue;
import io.capstan.redis.data.zset.Scored;
import io.capstan.redis.data.zset.ScoredSet;
import io.capstan.redis.rdb.PackedLists;
import io.capstan.redis.rdb.RdbReader;
import io.capstan.redis.rdb.RdbWriter;
import io.capstan.redis.resp.Numbers;
import io.capstan.redis.resp.RedisError;
import io.capstan.redis.store.Database;
import io.capstan.redis.store.Item;
import io.capstan.redis.store.Type;
import io.capstan.redis.store.Value;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;

/// Converts between values and the payloads of `DUMP`. It writes the plain form of each type, and
/// reads the packed ones too.
record ValueDump(Database database, Bytes key) {
    private static final int STRING = 0;
    private static final int LIST = 1;
    private static final int SET = 2;
    private static final int HASH = 4;
    private static final int ZSET = 5;
    private static final int INTEGER_SET = 11;
    private static final int ZSET_ZIPLIST = 12;
    private static final int HASH_ZIPLIST = 13;
    private static final int LIST_ZIPLISTS = 14;
    private static final int STREAM_1 = 15;
    private static final int HASH_LISTPACK = 16;
    private static final int ZSET_LISTPACK = 17;
    private static final int LIST_LISTPACKS = 18;
    private static final int STREAM_2 = 19;
    private static final int SET_LISTPACK = 20;
    private static final int STREAM_3 = 21;

    /// A part of [#LIST_LISTPACKS] that is one long element.
    private static final int UNPACKED = 1;

    /// The versions of the format in Redis 5 and 7.2.
    private static final int PLAIN_VERSION = 9;

    private static final int STREAM_VERSION = 11;

    Bytes write(Value value) {
        RdbWriter out = new RdbWriter();
        long size = value.tree().size();
        switch (value.type()) {
            case STRING -> out.length(STRING).string(new StringValue(database, value).read());
            case LIST -> {
                out.length(LIST).length(size);
                for (Item item : value.tree().items(0, size)) out.string(item.value());
            }
            case SET -> {
                out.length(SET).length(size);
                for (Item item : new NumberedMembers(value).all()) out.string(item.key());
            }
            case HASH -> {
                out.length(HASH).length(size);
                for (Item item : new NumberedMembers(value).all())
                    out.string(item.key()).string(item.value());
            }
            case ZSET -> {
                ScoredSet set = new ScoredSet(value);
                out.length(ZSET).length(set.size());
                for (Scored each : set.range(set.ranks(), true))
                    out.string(each.member())
                            .littleEndian(Double.doubleToLongBits(each.score()), 8);
            }
            case STREAM -> new StreamDump(database, value).write(out.length(STREAM_3));
            case NONE -> throw new IllegalArgumentException("an absent key");
        }
        return out.finish(value.type() == Type.STREAM ? STREAM_VERSION : PLAIN_VERSION);
    }

    /// A value that is not saved yet.
    Value read(Bytes payload) {
        RdbReader in = RdbReader.ofPayload(payload, database::hold);
        int form = in.u8();
        Value value =
                switch (form) {
                    case STRING -> StringValue.create(database, key, in.string()).value();
                    case LIST -> list(counted(in, () -> List.of(in.string())));
                    case LIST_ZIPLISTS -> list(counted(in, () -> PackedLists.readZiplist(in)));
                    case LIST_LISTPACKS ->
                            list(
                                    counted(
                                            in,
                                            () ->
                                                    in.length() == UNPACKED
                                                            ? List.of(in.string())
                                                            : PackedLists.readListpack(in)));
                    case SET -> set(counted(in, () -> List.of(in.string())));
                    case INTEGER_SET -> set(PackedLists.readIntegerSet(in));
                    case SET_LISTPACK -> set(PackedLists.readListpack(in));
                    case HASH -> hash(counted(in, () -> List.of(in.string(), in.string())));
                    case HASH_ZIPLIST -> hash(PackedLists.readZiplist(in));
                    case HASH_LISTPACK -> hash(PackedLists.readListpack(in));
                    case ZSET ->
                            sortedSet(
                                    counted(in, () -> List.of(in.string(), in.raw(8))),
                                    bits ->
                                            Double.longBitsToDouble(
                                                    Long.reverseBytes(bits.longAt(0))));
                    case ZSET_ZIPLIST -> sortedSet(PackedLists.readZiplist(in), Numbers::decimal);
                    case ZSET_LISTPACK -> sortedSet(PackedLists.readListpack(in), Numbers::decimal);
                    case STREAM_1 -> stream(in, 1);
                    case STREAM_2 -> stream(in, 2);
                    case STREAM_3 -> stream(in, 3);
                    default ->
                            throw RedisError.of(
                                    "Bad data format: the port has no values of type "
                                            + form
                                            + ", such as those of modules, or hashes whose fields expire");
                };
        RdbReader.require(in.isAtEnd());
        return value;
    }

    private List<Bytes> counted(RdbReader in, Supplier<List<Bytes>> part) {
        List<Bytes> all = new ArrayList<>();
        for (long left = in.count(); left > 0; left--) {
            database.holdObjects(1);
            all.addAll(part.get());
        }
        return all;
    }

    private Value create(Type type, List<Bytes> strings, int perElement) {
        RdbReader.require(!strings.isEmpty() && strings.size() % perElement == 0);
        return database.create(key, type);
    }

    private Value list(List<Bytes> elements) {
        Value list = create(Type.LIST, elements, 1);
        for (Bytes element : elements) list.tree().insert(list.tree().size(), element);
        return list;
    }

    private Value set(List<Bytes> members) {
        NumberedMembers set = new NumberedMembers(create(Type.SET, members, 1));
        for (Bytes member : members) RdbReader.require(set.add(member));
        return set.value();
    }

    private Value hash(List<Bytes> pairs) {
        NumberedMembers hash = new NumberedMembers(create(Type.HASH, pairs, 2));
        for (int i = 0; i < pairs.size(); i += 2)
            RdbReader.require(hash.put(pairs.get(i), pairs.get(i + 1)));
        return hash.value();
    }

    private Value sortedSet(List<Bytes> pairs, ToDoubleFunction<Bytes> scoreOf) {
        ScoredSet set = new ScoredSet(create(Type.ZSET, pairs, 2));
        for (int i = 0; i < pairs.size(); i += 2) {
            double score = scoreOf.applyAsDouble(pairs.get(i + 1));
            RdbReader.require(!Double.isNaN(score));
            set.put(pairs.get(i), score);
        }
        RdbReader.require(2 * set.size() == pairs.size());
        return set.value();
    }

    private Value stream(RdbReader in, int revision) {
        Value stream = database.create(key, Type.STREAM);
        new StreamDump(database, stream).read(in, revision);
        return stream;
    }
}
