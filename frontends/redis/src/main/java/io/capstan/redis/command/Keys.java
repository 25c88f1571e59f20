package io.capstan.redis.command;

import io.capstan.core.Bytes;
import io.capstan.redis.resp.Numbers;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Where a command's keys are among its words, for grants and for `COMMAND`.
///
/// @param last counted from the end if it is negative
/// @param finder finds the keys of a command whose keys have no fixed places. It gets words that
///   have only been counted, and never throws.
public record Keys(
        int first, int last, int step, @Nullable Function<List<Bytes>, List<Bytes>> finder) {
    /// The command uses no key, and needs no grant.
    public static final Keys NONE = range(0, 0, 0);

    /// The command may use any key. Only a grant without a prefix covers the empty key.
    public static final Keys ANY = found(_ -> List.of(Bytes.EMPTY));

    public static final Keys FIRST = range(1, 1, 1);
    public static final Keys FIRST_TWO = range(1, 2, 1);
    public static final Keys ALL = range(1, -1, 1);

    public static Keys range(int first, int last, int step) {
        return new Keys(first, last, step, null);
    }

    public static Keys found(Function<List<Bytes>, List<Bytes>> finder) {
        return new Keys(0, 0, 0, finder);
    }

    /// The word at `at` counts the keys after it. `hasTarget`: word 1 is a key too.
    public static Keys counted(int at, boolean hasTarget) {
        return found(words -> {
            long count =
                    Math.clamp(Numbers.integer(words.get(at)).orElse(0), 0, words.size() - at - 1);
            List<Bytes> keys = new ArrayList<>(words.subList(at + 1, at + 1 + (int) count));
            if (hasTarget) keys.addFirst(words.get(1));
            return keys;
        });
    }

    public List<Bytes> in(List<Bytes> words) {
        if (finder != null) return finder.apply(words);
        List<Bytes> keys = new ArrayList<>();
        int end = last < 0 ? words.size() + last : last;
        for (int at = first; at > 0 && at <= end; at += step) keys.add(words.get(at));
        return keys;
    }
}
