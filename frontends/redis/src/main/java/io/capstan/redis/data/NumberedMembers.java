package io.capstan.redis.data;

import io.capstan.core.Bytes;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import io.capstan.redis.command.Call;
import io.capstan.redis.resp.Numbers;
import io.capstan.redis.resp.Reply;
import io.capstan.redis.store.Database;
import io.capstan.redis.store.Item;
import io.capstan.redis.store.Members;
import io.capstan.redis.store.Type;
import io.capstan.redis.store.Value;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The fields of a hash, or the members of a set. Each has the number of its insertion before its
/// value, and the header has the next number. So a small collection is returned in the order that
/// it has in Redis, on which applications rely although no manual promises it.
public record NumberedMembers(Value value) {
    /// The sizes up to which Redis's default settings keep the order.
    static final int SMALL_HASH = 512;

    static final int SMALL_SET = 128;
    public static final int SMALL_INTEGER_SET = 512;

    /// An absent key gives an empty collection that is not saved yet.
    public static NumberedMembers open(Database database, Bytes key, Type type) {
        return new NumberedMembers(database.open(key, type));
    }

    private Members members() {
        return new Members(value.tree());
    }

    public long size() {
        return value.tree().size();
    }

    public boolean has(Bytes name) {
        return members().get(name) != null;
    }

    public @Nullable Bytes get(Bytes name) {
        Bytes stored = members().get(name);
        return stored == null ? null : contentOf(stored);
    }

    /// Tells whether the name is new. A field keeps its number.
    public boolean put(Bytes name, Bytes content) {
        Bytes old = members().get(name);
        long number = old == null ? nextNumber() : numberOf(old);
        members()
                .put(name, new WireWriter(content.length() + 4).varint(number).raw(content).take());
        return old == null;
    }

    /// Adds a member to a set, and tells whether it is new.
    public boolean add(Bytes name) {
        return !has(name) && put(name, Bytes.EMPTY);
    }

    public boolean remove(Bytes name) {
        return members().remove(name) != null;
    }

    public RandomPicks<Item> picks(Database database) {
        return new RandomPicks<>(database, size(), rank -> plain(members().at(rank)), this::all);
    }

    /// Passes the names in the order of [#all] while `visitor` returns true.
    public void forEachName(Predicate<Bytes> visitor) {
        if (!isSmall()) members().forEach(item -> visitor.test(item.key()));
        else for (Item item : all()) if (!visitor.test(item.key())) return;
    }

    private boolean isSmall() {
        return size() <= (value.type() == Type.HASH ? SMALL_HASH : SMALL_INTEGER_SET);
    }

    public List<Item> all() {
        List<Item> items = new ArrayList<>();
        members().forEach(items::add);
        if (isSmall()) items.sort(Comparator.comparingLong(item -> numberOf(item.value())));
        if (isSmall() && value.type() == Type.SET) sortLeadingIntegers(items, Item::key);
        items.replaceAll(NumberedMembers::plain);
        return items;
    }

    /// Redis keeps a set sorted until it gets a member that is no integer.
    public static <T> void sortLeadingIntegers(List<T> members, Function<T, Bytes> name) {
        Function<T, OptionalLong> number = name.andThen(Numbers::integer);
        int integers =
                (int) members.stream().map(number).takeWhile(OptionalLong::isPresent).count();
        members.subList(0, integers)
                .sort(Comparator.comparingLong(member -> number.apply(member).orElseThrow()));
    }

    /// Answers `HSCAN` and `SSCAN`.
    public Reply scan(Call call) {
        return MemberScan.run(
                call,
                value,
                isSmall() ? this::all : null,
                value.type() == Type.HASH ? NumberedMembers::contentOf : null);
    }

    private long nextNumber() {
        long number = value.header().isEmpty() ? 0 : value.header().longAt(0);
        value.setHeader(Bytes.ofLong(number + 1));
        return number;
    }

    private static long numberOf(Bytes stored) {
        return new WireReader(stored).varint();
    }

    static Bytes contentOf(Bytes stored) {
        WireReader in = new WireReader(stored);
        in.varint();
        return stored.slice(stored.length() - in.remaining(), stored.length());
    }

    private static Item plain(Item stored) {
        return new Item(stored.key(), contentOf(stored.value()));
    }
}
