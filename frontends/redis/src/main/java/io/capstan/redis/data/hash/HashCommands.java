package io.capstan.redis.data.hash;

import io.capstan.core.Bytes;
import io.capstan.redis.command.Call;
import io.capstan.redis.command.Command;
import io.capstan.redis.command.Keys;
import io.capstan.redis.data.MemberScan;
import io.capstan.redis.data.NumberedMembers;
import io.capstan.redis.data.Pairs;
import io.capstan.redis.data.RandomPicks;
import io.capstan.redis.data.Sums;
import io.capstan.redis.resp.Numbers;
import io.capstan.redis.resp.RedisError;
import io.capstan.redis.resp.Reply;
import io.capstan.redis.store.Item;
import io.capstan.redis.store.Type;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The commands on hashes, whose fields are [NumberedMembers].
public final class HashCommands {
    private HashCommands() {}

    public static List<Command> all() {
        return List.of(
                Command.writes("hset", -4, Keys.FIRST, call -> Reply.of(set(call))),
                Command.writes("hmset", -4, Keys.FIRST, HashCommands::setAndConfirm),
                Command.writes("hsetnx", 4, Keys.FIRST, HashCommands::setIfAbsent),
                Command.writes("hincrby", 4, Keys.FIRST, HashCommands::add),
                Command.writes("hincrbyfloat", 4, Keys.FIRST, HashCommands::addDecimal),
                Command.frees("hdel", -3, Keys.FIRST, HashCommands::delete),
                Command.reads("hget", 3, Keys.FIRST, call -> Reply.of(field(call))),
                Command.reads("hmget", -3, Keys.FIRST, HashCommands::getSome),
                Command.reads("hexists", 3, Keys.FIRST, call -> Reply.oneIf(field(call) != null)),
                Command.reads("hstrlen", 3, Keys.FIRST, HashCommands::length),
                Command.reads("hlen", 2, Keys.FIRST, call -> Reply.of(open(call).size())),
                Command.reads("hkeys", 2, Keys.FIRST, call -> each(open(call).all(), Item::key)),
                Command.reads("hvals", 2, Keys.FIRST, call -> each(open(call).all(), Item::value)),
                Command.reads("hgetall", 2, Keys.FIRST, HashCommands::getAll),
                Command.reads("hrandfield", -2, Keys.FIRST, HashCommands::random),
                Command.reads("hscan", -3, Keys.FIRST, HashCommands::scan));
    }

    private static NumberedMembers open(Call call) {
        return NumberedMembers.open(call.database(), call.get(1), Type.HASH);
    }

    private static @Nullable Bytes field(Call call) {
        return open(call).get(call.get(2));
    }

    private static long set(Call call) {
        if (call.size() % 2 == 1) throw RedisError.arity(call.name());
        NumberedMembers hash = open(call);
        long before = hash.size();
        for (int i = 2; i < call.size(); i += 2) hash.put(call.get(i), call.get(i + 1));
        call.database().save(hash.value(), "hset");
        return hash.size() - before;
    }

    private static Reply setAndConfirm(Call call) {
        set(call);
        return Reply.OK;
    }

    private static Reply setIfAbsent(Call call) {
        return Reply.of(field(call) == null ? set(call) : 0);
    }

    private static Bytes number(Call call) {
        return Objects.requireNonNullElse(field(call), Numbers.print(0));
    }

    private static Reply add(Call call) {
        long amount = call.integer(3);
        long old =
                Numbers.integer(number(call))
                        .orElseThrow(() -> RedisError.of("hash value is not an integer"));
        long sum = Sums.of(old, amount);
        replace(call, Numbers.print(sum));
        return Reply.of(sum);
    }

    private static Reply addDecimal(Call call) {
        if (Numbers.exact(call.get(3)) == null)
            throw Double.isInfinite(Numbers.decimal(call.get(3)))
                    ? RedisError.of("value is NaN or Infinity")
                    : RedisError.notAFloat();
        Bytes old = number(call);
        if (Numbers.exact(old) == null && !Double.isInfinite(Numbers.decimal(old)))
            throw RedisError.of("hash value is not a float");
        Bytes sum = Sums.ofDecimals(old, call.get(3));
        replace(call, sum);
        return Reply.of(sum);
    }

    private static void replace(Call call, Bytes sum) {
        NumberedMembers hash = open(call);
        hash.put(call.get(2), sum);
        call.database().save(hash.value(), call.name());
    }

    private static Reply delete(Call call) {
        NumberedMembers hash = open(call);
        long removed = call.from(2).stream().filter(hash::remove).count();
        if (removed > 0) call.database().save(hash.value(), "hdel");
        return Reply.of(removed);
    }

    private static Reply getSome(Call call) {
        NumberedMembers hash = open(call);
        return new Reply.Array(
                call.from(2).stream().map(name -> Reply.of(hash.get(name))).toList());
    }

    private static Reply length(Call call) {
        return Reply.of(Objects.requireNonNullElse(field(call), Bytes.EMPTY).length());
    }

    private static Reply each(List<Item> fields, Function<Item, Bytes> part) {
        return new Reply.Array(fields.stream().map(part).map(Reply::of).toList());
    }

    private static Stream<List<Reply>> pairs(List<Item> fields) {
        return fields.stream().map(item -> List.of(Reply.of(item.key()), Reply.of(item.value())));
    }

    private static Reply getAll(Call call) {
        return new Reply.MapOf(pairs(open(call).all()).flatMap(List::stream).toList());
    }

    private static Reply random(Call call) {
        if (call.size() == 2) return open(call).picks(call.database()).one(Item::key);
        RandomPicks.Request request = RandomPicks.Request.of(call, "withvalues");
        List<Item> fields = open(call).picks(call.database()).some(request.count());
        return request.hasValues() ? Pairs.reply(call, pairs(fields)) : each(fields, Item::key);
    }

    private static Reply scan(Call call) {
        return new NumberedMembers(MemberScan.open(call, Type.HASH)).scan(call);
    }
}
