package io.capstan.redis.data.zset;

import io.capstan.core.Bytes;
import io.capstan.redis.command.Call;
import io.capstan.redis.data.Pairs;
import io.capstan.redis.resp.Reply;
import java.util.List;

/// A member of a sorted set with its score, in the order of the set.
public record Scored(Bytes member, double score) implements Comparable<Scored> {
    @Override
    public int compareTo(Scored other) {
        return score == other.score
                ? member.compareTo(other.member)
                : Double.compare(score, other.score);
    }

    List<Reply> fields() {
        return List.of(Reply.of(member), new Reply.Decimal(score));
    }

    static Reply reply(Call call, List<Scored> members, boolean hasScores) {
        return hasScores
                ? Pairs.reply(call, members.stream().map(Scored::fields))
                : new Reply.Array(members.stream().map(each -> Reply.of(each.member)).toList());
    }
}
