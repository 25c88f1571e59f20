package io.capstan.redis.data.zset;

import io.capstan.core.Bytes;
import io.capstan.redis.store.Database;
import io.capstan.redis.store.Members;
import io.capstan.redis.store.Type;
import io.capstan.redis.store.Value;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// A sorted set, or a set whose scores are all 1, that a [Combination] reads.
record Input(Value value, double weight) {
    static Input open(Database database, Bytes key) {
        Value value = database.find(key);
        if (value != null && value.type() == Type.SET) return new Input(value, 1);
        return new Input(database.open(key, Type.ZSET), 1);
    }

    private boolean isPlain() {
        return value.type() == Type.SET;
    }

    long size() {
        return isPlain() ? value.tree().size() : new ScoredSet(value).size();
    }

    /// With the weight. NaN if that multiplies infinity by 0.
    @Nullable Double score(Bytes member) {
        Bytes stored = new Members(value.tree()).get(member);
        return stored == null ? null : weighted(stored);
    }

    /// Passes the members with their weighted scores, 0 for NaN, while `visitor` returns true.
    void forEach(Predicate<Scored> visitor) {
        new Members(value.tree())
                .forEach(item -> {
                    double score = weighted(item.value());
                    return visitor.test(new Scored(item.key(), Double.isNaN(score) ? 0 : score));
                });
    }

    private double weighted(Bytes stored) {
        return isPlain() ? weight : weight * ScoredSet.scoreOf(stored);
    }
}
