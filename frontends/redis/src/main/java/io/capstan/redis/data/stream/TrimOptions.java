package io.capstan.redis.data.stream;

import io.capstan.redis.command.Call;
import io.capstan.redis.resp.RedisError;
import org.jspecify.annotations.Nullable;

/// The options that `XADD` and `XTRIM` share.
final class TrimOptions {
    /// `~` removes whole steps, as Redis removes whole nodes of this many entries.
    static final int STEP_ENTRIES = 100;

    private static final int DEFAULT_LIMIT = 100 * STEP_ENTRIES;

    /// The position of the first word that is no option.
    int end = 2;

    boolean mayCreate = true;

    private long maxLength = -1;
    private @Nullable StreamId minId;
    private boolean isApproximate;
    private long limit = -1;

    TrimOptions(Call call, boolean isAdding) {
        while (end < call.size() && takes(call, isAdding)) end++;
        if (end < call.size() && !isAdding) throw RedisError.syntax();
    }

    private boolean takes(Call call, boolean isAdding) {
        String option = call.word(end);
        boolean hasOperand = end + 1 < call.size();
        if (isAdding && option.equals("nomkstream")) mayCreate = false;
        else if (hasOperand && option.equals("limit")) limit = count(call, "LIMIT");
        else if (hasOperand && (option.equals("maxlen") || option.equals("minid")))
            readThreshold(call, option.equals("maxlen"));
        else return false;
        return true;
    }

    private void readThreshold(Call call, boolean isLength) {
        if (trims())
            throw RedisError.of(
                    "syntax error, MAXLEN and MINID options at the same time are not compatible");
        String sign = end + 2 < call.size() ? call.word(end + 1) : "";
        isApproximate = sign.equals("~");
        if (isApproximate || sign.equals("=")) end++;
        if (isLength) maxLength = count(call, "MAXLEN");
        else minId = StreamId.parse(call.get(++end));
    }

    private long count(Call call, String option) {
        long count = call.integer(++end);
        if (count < 0) throw RedisError.of("The " + option + " argument must be >= 0.");
        return count;
    }

    boolean trims() {
        return maxLength >= 0 || minId != null;
    }

    /// Throws if the options do not fit together.
    void check(boolean isAdding) {
        if (limit > 0 && !trims())
            throw RedisError.of(
                    "syntax error, LIMIT cannot be used without specifying a trimming strategy");
        if (!isAdding && !trims())
            throw RedisError.of("syntax error, XTRIM must be called with a trimming strategy");
        if (limit >= 0 && !isApproximate)
            throw RedisError.of("syntax error, LIMIT cannot be used without the special ~ option");
    }

    /// Returns how many entries it has removed.
    long trim(Section entries) {
        if (!trims()) return 0;
        long length = entries.size();
        long count = minId != null ? entries.countBefore(minId) : Math.max(length - maxLength, 0);
        if (isApproximate && limit != 0) count = Math.min(count, limit < 0 ? DEFAULT_LIMIT : limit);
        if (isApproximate && count < length) count -= count % STEP_ENTRIES;
        entries.removeFirst(count);
        return count;
    }
}
