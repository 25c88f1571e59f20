package io.capstan.redis.command;

import io.capstan.core.Bytes;
import io.capstan.redis.resp.Glob;
import io.capstan.redis.resp.Numbers;
import io.capstan.redis.resp.RedisError;
import io.capstan.redis.resp.Reply;
import io.capstan.redis.resp.Texts;
import io.capstan.redis.store.Database;
import io.capstan.redis.store.Type;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The cursor and options of `SCAN`, `HSCAN`, `SSCAN` and `ZSCAN`.
public final class ScanOptions {
    /// A greater `COUNT` is lowered to this, so that a page fits into a reply.
    private static final int MAX_COUNT = 10_000;

    private final Database database;
    private final long cursor;
    private long count = 10;
    private @Nullable Bytes pattern;
    private @Nullable Type type;
    private boolean hasValues = true;

    /// The cursor is the word at `at`.
    public ScanOptions(Call call, int at) {
        database = call.database();
        cursor = cursor(call, at);
        for (int i = at + 1; i < call.size(); i++) {
            String option = call.word(i);
            if (option.equals("count")) count = call.integer(++i);
            else if (option.equals("match")) pattern = call.get(++i);
            else if (option.equals("type") && call.name().equals("scan")) type = typeAt(call, ++i);
            else if (option.equals("novalues") && call.name().equals("hscan")) hasValues = false;
            else if (option.equals("noscores") && call.name().equals("zscan")) hasValues = false;
            else throw RedisError.syntax();
            if (count < 1) throw RedisError.syntax();
        }
    }

    private static Type typeAt(Words words, int at) {
        for (Type type : Type.values())
            if (type != Type.NONE && type.word().equals(words.word(at))) return type;
        throw RedisError.of("unknown type name '" + Texts.quoted(words.get(at)) + "'");
    }

    public static long cursor(Words words, int at) {
        try {
            return Long.parseUnsignedLong(Texts.quoted(words.get(at)));
        } catch (NumberFormatException _) {
            throw RedisError.of("invalid cursor");
        }
    }

    public long cursor() {
        return cursor;
    }

    public long count() {
        return Math.min(count, MAX_COUNT);
    }

    public boolean hasValues() {
        return hasValues;
    }

    public boolean matches(Bytes name) {
        return pattern == null || matches(database, pattern, name);
    }

    /// A match of a [Glob] that the command pays for.
    public static boolean matches(Database database, Bytes pattern, Bytes name) {
        long[] steps = {0};
        return Glob.matches(
                pattern,
                name,
                more -> {
                    database.spend((steps[0] + more) / 16);
                    steps[0] = (steps[0] + more) % 16;
                });
    }

    public boolean matches(Type other) {
        return type == null || type == other;
    }

    public static Reply page(long nextCursor, List<Reply> items) {
        return Reply.array(Reply.of(Numbers.print(nextCursor)), new Reply.Array(items));
    }
}
