package io.capstan.redis.data.zset;

import io.capstan.core.Bytes;
import io.capstan.redis.command.Call;
import io.capstan.redis.data.Ranks;
import io.capstan.redis.resp.Reply;
import io.capstan.redis.store.Database;
import io.capstan.redis.store.Item;
import io.capstan.redis.store.Members;
import io.capstan.redis.store.Type;
import io.capstan.redis.store.Value;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// A sorted set. Its tree has two items for each member: first come the [Members] with their
/// scores, and then the keys 0x01, score, member. So a rank is an offset into the second half.
public record ScoredSet(Value value) {
    private static final Bytes BY_SCORE = Bytes.wrap(new byte[] {1});
    private static final int MEMBER_AT = 1 + Long.BYTES;

    /// An absent key gives an empty set that is not saved yet.
    static ScoredSet open(Database database, Bytes key) {
        return new ScoredSet(database.open(key, Type.ZSET));
    }

    /// Replaces what the command's first key holds, and returns the reply of a `STORE` form.
    static Reply store(Call call, List<Scored> members) {
        ScoredSet set = new ScoredSet(call.database().create(call.get(1), Type.ZSET));
        for (Scored each : members) set.put(each.member(), each.score());
        call.database().save(set.value, call.name());
        return Reply.of(members.size());
    }

    private Members members() {
        return new Members(value.tree());
    }

    public long size() {
        return value.tree().size() / 2;
    }

    @Nullable Double score(Bytes member) {
        Bytes stored = members().get(member);
        return stored == null ? null : scoreOf(stored);
    }

    public void put(Bytes member, double score) {
        Bytes stored = Bytes.ofLong(ordered(score));
        Bytes old = members().put(member, stored);
        if (old != null) value.tree().remove(key(old, member));
        value.tree().put(key(stored, member), Bytes.EMPTY);
    }

    boolean remove(Bytes member) {
        Bytes old = members().remove(member);
        if (old != null) value.tree().remove(key(old, member));
        return old != null;
    }

    void remove(Ranks ranks) {
        long size = size();
        if (ranks.size() == size) {
            value.tree().removeRange(0, 2 * size);
            return;
        }
        List<Scored> removed = range(ranks, false);
        value.tree().removeRange(size + ranks.from(), size + ranks.until());
        for (Scored each : removed) members().remove(each.member());
    }

    Scored at(long rank) {
        return scored(value.tree().at(size() + rank));
    }

    /// Passes the members while `visitor` returns true.
    void scan(Ranks ranks, boolean backward, Predicate<Scored> visitor) {
        value.tree()
                .scan(
                        size() + ranks.from(),
                        size() + ranks.until(),
                        backward,
                        item -> visitor.test(scored(item)));
    }

    public List<Scored> range(Ranks ranks, boolean backward) {
        List<Scored> members = new ArrayList<>();
        scan(ranks, backward, members::add);
        return members;
    }

    public Ranks ranks() {
        return new Ranks(0, size());
    }

    /// How many members come before this one.
    long rankOf(double score, Bytes member) {
        return value.tree().rankOf(key(Bytes.ofLong(ordered(score)), member)) - size();
    }

    /// How many members have a lower score, or with `orEqual` no higher one.
    long countBelow(double score, boolean orEqual) {
        Bytes bound = Bytes.ofLong(ordered(score) + (orEqual ? 1 : 0));
        return value.tree().rankOf(key(bound, Bytes.EMPTY)) - size();
    }

    /// How many members are less than `name`. Redis defines that only for equal scores. It also
    /// works there if the members ascend with their scores, so for those it is a binary search.
    long countBelow(Bytes name) {
        if (size() == 0) return 0;
        double score = at(0).score();
        if (score == at(size() - 1).score()) return rankOf(score, name);
        long low = 0;
        for (long high = size(); low < high; ) {
            long middle = (low + high) >>> 1;
            if (at(middle).member().compareTo(name) < 0) low = middle + 1;
            else high = middle;
        }
        return low;
    }

    private static Bytes key(Bytes score, Bytes member) {
        return BY_SCORE.concat(score).concat(member);
    }

    private static Scored scored(Item item) {
        Bytes key = item.key();
        return new Scored(key.slice(MEMBER_AT, key.length()), scoreOf(key.slice(1, MEMBER_AT)));
    }

    /// Bits whose unsigned order is that of the scores. Adding 0 turns -0 into 0.
    private static long ordered(double score) {
        long bits = Double.doubleToLongBits(score + 0.0);
        return bits < 0 ? ~bits : bits ^ Long.MIN_VALUE;
    }

    static double scoreOf(Bytes stored) {
        long bits = stored.longAt(0);
        return Double.longBitsToDouble(bits < 0 ? bits ^ Long.MIN_VALUE : ~bits);
    }
}
