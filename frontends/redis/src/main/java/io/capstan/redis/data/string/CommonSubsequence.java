package io.capstan.redis.data.string;

import io.capstan.core.Bytes;
import io.capstan.redis.command.Call;
import io.capstan.redis.resp.RedisError;
import io.capstan.redis.resp.Reply;
import io.capstan.redis.resp.Texts;
import io.capstan.redis.store.Type;
import io.capstan.redis.store.Value;
import java.util.ArrayList;
import java.util.List;

/// `LCS`: the longest common subsequence of two strings, from a table of all their prefixes.
final class CommonSubsequence {
    private static final int CELLS_PER_UNIT = 8;

    /// The table takes four bytes for each.
    private static final int MAX_CELLS = 16 << 20;

    private final Bytes one;
    private final Bytes other;
    private final int[] lengths;

    private CommonSubsequence(Bytes one, Bytes other) {
        this.one = one;
        this.other = other;
        lengths = new int[(one.length() + 1) * (other.length() + 1)];
        for (int i = 1; i <= one.length(); i++)
            for (int j = 1; j <= other.length(); j++)
                lengths[i * (other.length() + 1) + j] =
                        one.at(i - 1) == other.at(j - 1)
                                ? length(i - 1, j - 1) + 1
                                : Math.max(length(i - 1, j), length(i, j - 1));
    }

    static Reply run(Call call) {
        StringValue one = string(call, 1);
        StringValue other = string(call, 2);
        boolean wantsLength = false;
        boolean wantsMatches = false;
        boolean withLengths = false;
        long minLength = 0;
        for (int at = 3; at < call.size(); at++) {
            switch (call.word(at)) {
                case "len" -> wantsLength = true;
                case "idx" -> wantsMatches = true;
                case "withmatchlen" -> withLengths = true;
                case "minmatchlen" -> minLength = call.integer(++at);
                default -> throw RedisError.syntax();
            }
        }
        if (wantsLength && wantsMatches)
            throw RedisError.of("If you want both the length and indexes, please just use IDX.");
        long cells = (one.length() + 1L) * (other.length() + 1L);
        if (cells > MAX_CELLS)
            throw RedisError.of("the product of the lengths for LCS is at most " + MAX_CELLS);
        call.database().spend(cells / CELLS_PER_UNIT);
        CommonSubsequence table = new CommonSubsequence(one.read(), other.read());
        Reply length = Reply.of(table.length(one.length(), other.length()));
        if (wantsLength) return length;
        if (!wantsMatches) return Reply.of(table.text());
        Reply matches = table.describe(minLength, withLengths);
        return Reply.map(Reply.of("matches"), matches, Reply.of("len"), length);
    }

    private static StringValue string(Call call, int at) {
        Value value = call.database().find(call.get(at));
        if (value != null && value.type() != Type.STRING)
            throw RedisError.of("The specified keys must contain string values");
        return StringValue.open(call.database(), call.get(at));
    }

    private int length(int i, int j) {
        return lengths[i * (other.length() + 1) + j];
    }

    /// Bytes that follow each other in both strings.
    private record Match(int inOne, int inOther, int length) {}

    /// The last comes first.
    private List<Match> matches() {
        List<Match> matches = new ArrayList<>();
        for (int i = one.length(), j = other.length(); i > 0 && j > 0; ) {
            int end = i;
            for (; i > 0 && j > 0 && one.at(i - 1) == other.at(j - 1); i--) j--;
            if (i < end) matches.add(new Match(i, j, end - i));
            else if (length(i - 1, j) > length(i, j - 1)) i--;
            else j--;
        }
        return matches;
    }

    private String text() {
        StringBuilder text = new StringBuilder();
        for (Match match : matches().reversed())
            text.append(Texts.of(one.slice(match.inOne, match.inOne + match.length)));
        return text.toString();
    }

    private Reply describe(long minLength, boolean withLengths) {
        List<Reply> described = new ArrayList<>();
        for (Match match : matches()) {
            if (match.length < minLength) continue;
            List<Reply> parts = new ArrayList<>();
            for (long start : new long[] {match.inOne, match.inOther})
                parts.add(Reply.array(Reply.of(start), Reply.of(start + match.length - 1)));
            if (withLengths) parts.add(Reply.of(match.length));
            described.add(new Reply.Array(parts));
        }
        return new Reply.Array(described);
    }
}
