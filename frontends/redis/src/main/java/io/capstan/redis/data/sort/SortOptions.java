package io.capstan.redis.data.sort;

import io.capstan.core.Bytes;
import io.capstan.redis.command.Keys;
import io.capstan.redis.command.Words;
import io.capstan.redis.resp.RedisError;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The words of `SORT` and `SORT_RO` after the key.
final class SortOptions {
    boolean isDescending;
    boolean isAlpha;

    /// False after a `BY` whose pattern has no `*`.
    boolean sorts = true;

    long offset;
    long count = -1;
    @Nullable Bytes target;
    @Nullable KeyPattern by;
    final List<KeyPattern> gets = new ArrayList<>();

    SortOptions(Words words, boolean mayStore) {
        for (int i = 2; i < words.size(); i++) {
            String option = words.word(i);
            if (option.equals("asc") || option.equals("desc")) isDescending = option.equals("desc");
            else if (option.equals("alpha")) isAlpha = true;
            else if (option.equals("store") && mayStore) target = words.get(++i);
            else if (option.equals("get")) gets.add(new KeyPattern(words.get(++i)));
            else if (option.equals("by")) {
                by = new KeyPattern(words.get(++i));
                sorts &= by.hasStar();
            } else if (option.equals("limit") && i + 2 < words.size()) {
                offset = Math.max(0, words.integer(++i));
                count = words.integer(++i);
            } else throw RedisError.syntax();
        }
    }

    /// A pattern may lead to any key. Words with an error use none but the first.
    static List<Bytes> keys(List<Bytes> words) {
        try {
            SortOptions options = new SortOptions(new Words(words), true);
            List<Bytes> keys = new ArrayList<>(List.of(words.get(1)));
            if (options.target != null) keys.add(options.target);
            if (options.by != null || !options.gets.isEmpty()) keys.addAll(Keys.ANY.in(words));
            return keys;
        } catch (RedisError _) {
            return List.of(words.get(1));
        }
    }
}
