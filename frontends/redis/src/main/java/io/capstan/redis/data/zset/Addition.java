package io.capstan.redis.data.zset;

import io.capstan.redis.command.Call;
import io.capstan.redis.resp.RedisError;
import io.capstan.redis.resp.Reply;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/// One `ZADD` or `ZINCRBY`.
final class Addition {
    private static final List<String> OPTIONS = List.of("nx", "xx", "gt", "lt", "ch", "incr");

    private final Call call;
    private final Set<String> options = new TreeSet<>();
    private final List<Scored> members = new ArrayList<>();

    Addition(Call call) {
        this.call = call;
        if (call.name().equals("zincrby")) options.add("incr");
        int first = 2;
        while (first < call.size() && OPTIONS.contains(call.word(first)))
            options.add(call.word(first++));
        check(call.size() - first);
        for (int i = first; i < call.size(); i += 2)
            members.add(new Scored(call.get(i + 1), call.decimal(i)));
    }

    private boolean has(String option) {
        return options.contains(option);
    }

    private void check(int words) {
        if (words == 0 || words % 2 == 1) throw RedisError.syntax();
        if (has("nx") && has("xx"))
            throw RedisError.of("XX and NX options at the same time are not compatible");
        if (Stream.of("nx", "gt", "lt").filter(this::has).count() > 1)
            throw RedisError.of("GT, LT, and/or NX options at the same time are not compatible");
        if (has("incr") && words > 2)
            throw RedisError.of("INCR option supports a single increment-element pair");
    }

    Reply run() {
        ScoredSet set = ScoredSet.open(call.database(), call.get(1));
        long before = set.size();
        long changed = 0;
        Reply lastScore = Reply.NULL;
        for (Scored given : members) {
            Double old = set.score(given.member());
            if (has(old == null ? "xx" : "nx")) continue;
            double score = old != null && has("incr") ? old + given.score() : given.score();
            if (Double.isNaN(score)) throw RedisError.of("resulting score is not a number (NaN)");
            if (old != null && ((has("gt") && score <= old) || (has("lt") && score >= old)))
                continue;
            lastScore = new Reply.Decimal(score);
            if (old != null && score == old) continue;
            set.put(given.member(), score);
            changed++;
        }
        if (changed > 0) call.database().save(set.value(), has("incr") ? "zincr" : "zadd");
        if (has("incr")) return lastScore;
        return Reply.of(has("ch") ? changed : set.size() - before);
    }
}
