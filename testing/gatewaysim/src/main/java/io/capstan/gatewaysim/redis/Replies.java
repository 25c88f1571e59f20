package io.capstan.gatewaysim.redis;

import io.capstan.redis.resp.Reply;
import io.capstan.redis.resp.Texts;
import java.util.List;

/// What a client learns from a reply.
public final class Replies {
    private Replies() {}

    public static boolean isAnswer(Reply reply) {
        return !(reply instanceof Reply.Failure);
    }

    /// The command may have taken effect, or may do so later.
    static boolean isUnknown(Reply reply) {
        return reply instanceof Reply.Failure(String text) && text.startsWith("UNKNOWN");
    }

    /// The command has had no effect, and will have none.
    static boolean isRefusal(Reply reply) {
        return !isAnswer(reply) && !isUnknown(reply);
    }

    /// Empty for anything but an array.
    public static List<Reply> items(Reply reply) {
        return reply instanceof Reply.Array(List<Reply> items) ? items : List.of();
    }

    /// The entries that `XREADGROUP` has found in its one stream.
    static List<Reply> entries(Reply reply) {
        return items(items(items(reply).getFirst()).getLast());
    }

    public static String text(Reply reply) {
        return Texts.of(((Reply.Bulk) reply).value());
    }

    /// An integer, or the number in a string that may be [padded][#padded]. Null counts as 0.
    public static long number(Reply reply) {
        if (reply instanceof Reply.Int(long value)) return value;
        return reply instanceof Reply.Null ? 0 : Long.parseLong(text(reply).replace(".", ""));
    }

    public static String padded(long number, int bytes) {
        return number + ".".repeat(bytes);
    }
}
