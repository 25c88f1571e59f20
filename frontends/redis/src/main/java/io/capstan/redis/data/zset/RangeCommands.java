package io.capstan.redis.data.zset;

import io.capstan.redis.command.Call;
import io.capstan.redis.command.Command;
import io.capstan.redis.command.Keys;
import io.capstan.redis.data.Ranks;
import io.capstan.redis.resp.RedisError;
import io.capstan.redis.resp.Reply;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The commands that read, count, copy and remove a range of a sorted set.
final class RangeCommands {
    private RangeCommands() {}

    static List<Command> all() {
        return List.of(
                reading("zrange", null, false),
                reading("zrevrange", RangeBy.RANK, true),
                reading("zrangebyscore", RangeBy.SCORE, false),
                reading("zrevrangebyscore", RangeBy.SCORE, true),
                reading("zrangebylex", RangeBy.LEX, false),
                reading("zrevrangebylex", RangeBy.LEX, true),
                Command.writes("zrangestore", -5, Keys.FIRST_TWO, RangeCommands::store),
                Command.reads("zcount", 4, Keys.FIRST, call -> count(call, RangeBy.SCORE)),
                Command.reads("zlexcount", 4, Keys.FIRST, call -> count(call, RangeBy.LEX)),
                removing("zremrangebyrank", RangeBy.RANK),
                removing("zremrangebyscore", RangeBy.SCORE),
                removing("zremrangebylex", RangeBy.LEX));
    }

    private static Command reading(String name, @Nullable RangeBy by, boolean isReversed) {
        return Command.reads(
                name,
                -4,
                Keys.FIRST,
                call -> {
                    Selection selection = new Selection(call, 1, by, isReversed);
                    return Scored.reply(call, selection.members(), selection.hasScores);
                });
    }

    private static Reply store(Call call) {
        return ScoredSet.store(call, new Selection(call, 2, null, false).members());
    }

    private static Reply count(Call call, RangeBy by) {
        Function<ScoredSet, Ranks> range = by.parse(call, 2, false);
        return Reply.of(range.apply(ScoredSet.open(call.database(), call.get(1))).size());
    }

    private static Command removing(String name, RangeBy by) {
        return Command.frees(
                name,
                4,
                Keys.FIRST,
                call -> {
                    Function<ScoredSet, Ranks> range = by.parse(call, 2, false);
                    ScoredSet set = ScoredSet.open(call.database(), call.get(1));
                    Ranks ranks = range.apply(set);
                    if (ranks.size() == 0) return Reply.of(0);
                    set.remove(ranks);
                    call.database().save(set.value(), name);
                    return Reply.of(ranks.size());
                });
    }

    /// The words of `ZRANGE` and its relatives from the source on.
    private static final class Selection {
        private final Call call;
        private final int keyAt;
        private final RangeBy by;
        private boolean isReversed;
        private boolean hasScores;
        private long offset;
        private long count = -1;

        /// Without `fixed`, the options choose the kind of range and its direction.
        Selection(Call call, int keyAt, @Nullable RangeBy fixed, boolean isAlwaysReversed) {
            this.call = call;
            this.keyAt = keyAt;
            isReversed = isAlwaysReversed;
            RangeBy chosen = fixed;
            for (int i = keyAt + 3; i < call.size(); i++) {
                String option = call.word(i);
                if (option.equals("withscores") && keyAt == 1) hasScores = true;
                else if (option.equals("rev") && fixed == null && !isReversed) isReversed = true;
                else if (option.equals("byscore") && chosen == null) chosen = RangeBy.SCORE;
                else if (option.equals("bylex") && chosen == null) chosen = RangeBy.LEX;
                else if (option.equals("limit") && i + 2 < call.size()) {
                    offset = call.integer(++i);
                    count = call.integer(++i);
                } else throw RedisError.syntax();
            }
            by = chosen == null ? RangeBy.RANK : chosen;
        }

        List<Scored> members() {
            if (by == RangeBy.RANK && count != -1)
                throw RedisError.of(
                        "syntax error, LIMIT is only supported in combination with either BYSCORE"
                                + " or BYLEX");
            if (by == RangeBy.LEX && hasScores)
                throw RedisError.of(
                        "syntax error, WITHSCORES not supported in combination with BYLEX");
            Function<ScoredSet, Ranks> range = by.parse(call, keyAt + 1, isReversed);
            ScoredSet set = ScoredSet.open(call.database(), call.get(keyAt));
            Ranks ranks = range.apply(set);
            return set.range(
                    by == RangeBy.RANK ? ranks : ranks.limited(offset, count, isReversed),
                    isReversed);
        }
    }
}
