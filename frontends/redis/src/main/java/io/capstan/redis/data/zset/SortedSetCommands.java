package io.capstan.redis.data.zset;

import io.capstan.core.Bytes;
import io.capstan.redis.command.Call;
import io.capstan.redis.command.Command;
import io.capstan.redis.command.Keys;
import io.capstan.redis.data.Counts;
import io.capstan.redis.data.MemberScan;
import io.capstan.redis.data.Pairs;
import io.capstan.redis.data.Pops;
import io.capstan.redis.data.RandomPicks;
import io.capstan.redis.data.Ranks;
import io.capstan.redis.resp.Numbers;
import io.capstan.redis.resp.RedisError;
import io.capstan.redis.resp.Reply;
import io.capstan.redis.resp.Texts;
import io.capstan.redis.store.Database;
import io.capstan.redis.store.Item;
import io.capstan.redis.store.Type;
import io.capstan.redis.store.Value;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// The commands on sorted sets. Those on single members are here.
public final class SortedSetCommands {
    /// Up to this size `ZSCAN` returns all members at once.
    private static final int SMALL = 128;

    private static final Pops POPS = new Pops(Type.ZSET, "min", "max", SortedSetCommands::take);

    private SortedSetCommands() {}

    public static List<Command> all() {
        return Stream.of(onMembers(), RangeCommands.all(), Combination.commands())
                .flatMap(List::stream)
                .toList();
    }

    private static List<Command> onMembers() {
        return List.of(
                Command.writes("zadd", -4, Keys.FIRST, call -> new Addition(call).run()),
                Command.writes("zincrby", 4, Keys.FIRST, call -> new Addition(call).run()),
                Command.frees("zrem", -3, Keys.FIRST, SortedSetCommands::remove),
                Command.reads("zcard", 2, Keys.FIRST, call -> Reply.of(open(call).size())),
                Command.reads("zscore", 3, Keys.FIRST, call -> scores(call).getFirst()),
                Command.reads("zmscore", -3, Keys.FIRST, call -> new Reply.Array(scores(call))),
                Command.reads("zrank", -3, Keys.FIRST, call -> rank(call, false)),
                Command.reads("zrevrank", -3, Keys.FIRST, call -> rank(call, true)),
                Command.reads("zrandmember", -2, Keys.FIRST, SortedSetCommands::random),
                Command.reads("zscan", -3, Keys.FIRST, SortedSetCommands::scan),
                Command.frees("zpopmin", -2, Keys.FIRST, call -> pop(call, false)),
                Command.frees("zpopmax", -2, Keys.FIRST, call -> pop(call, true)),
                POPS.counted("zmpop"),
                POPS.blocking("bzpopmin", false),
                POPS.blocking("bzpopmax", true),
                POPS.blockingCounted("bzmpop"));
    }

    private static ScoredSet open(Call call) {
        return ScoredSet.open(call.database(), call.get(1));
    }

    private static Reply remove(Call call) {
        ScoredSet set = open(call);
        long removed = call.from(2).stream().filter(set::remove).count();
        if (removed > 0) call.database().save(set.value(), "zrem");
        return Reply.of(removed);
    }

    private static List<Reply> scores(Call call) {
        ScoredSet set = open(call);
        List<Reply> scores = new ArrayList<>();
        for (Bytes member : call.from(2)) {
            Double score = set.score(member);
            scores.add(score == null ? Reply.NULL : new Reply.Decimal(score));
        }
        return scores;
    }

    private static Reply rank(Call call, boolean fromEnd) {
        if (call.size() > 4) throw RedisError.arity(call.name());
        boolean hasScore = call.size() == 4;
        if (hasScore && !call.word(3).equals("withscore")) throw RedisError.syntax();
        ScoredSet set = open(call);
        Double score = set.score(call.get(2));
        if (score == null) return hasScore ? Reply.NULL_ARRAY : Reply.NULL;
        long before = set.rankOf(score, call.get(2));
        Reply rank = Reply.of(fromEnd ? set.size() - 1 - before : before);
        return hasScore ? Reply.array(rank, new Reply.Decimal(score)) : rank;
    }

    private static Reply random(Call call) {
        if (call.size() == 2) return picks(call).one(Scored::member);
        RandomPicks.Request request = RandomPicks.Request.of(call, "withscores");
        return Scored.reply(call, picks(call).some(request.count()), request.hasValues());
    }

    private static RandomPicks<Scored> picks(Call call) {
        ScoredSet set = open(call);
        return new RandomPicks<>(
                call.database(), set.size(), set::at, () -> set.range(set.ranks(), true));
    }

    private static Reply scan(Call call) {
        ScoredSet set = new ScoredSet(MemberScan.open(call, Type.ZSET));
        Supplier<List<Item>> whole =
                () ->
                        set.range(set.ranks(), false).stream()
                                .map(each -> new Item(each.member(), print(each.score())))
                                .toList();
        return MemberScan.run(
                call,
                set.value(),
                set.size() <= SMALL ? whole : null,
                stored -> print(ScoredSet.scoreOf(stored)));
    }

    private static Bytes print(double score) {
        return Texts.bytes(Numbers.print(score));
    }

    private static Reply pop(Call call, boolean fromEnd) {
        if (call.size() > 3) throw RedisError.syntax();
        long count = call.size() == 3 ? Counts.notNegative(call, 2) : 1;
        List<List<Reply>> taken = take(call.database(), open(call).value(), fromEnd, count);
        if (call.size() == 3) return Pairs.reply(call, taken.stream());
        return new Reply.Array(taken.isEmpty() ? List.of() : taken.getFirst());
    }

    private static List<List<Reply>> take(
            Database database, Value value, boolean fromEnd, long count) {
        ScoredSet set = new ScoredSet(value);
        Ranks ranks = set.ranks().limited(0, count, fromEnd);
        if (ranks.size() == 0) return List.of();
        List<Scored> taken = set.range(ranks, fromEnd);
        set.remove(ranks);
        database.save(value, fromEnd ? "zpopmax" : "zpopmin");
        return taken.stream().map(Scored::fields).toList();
    }
}
