package io.capstan.redis.compare;

import io.capstan.core.Bytes;
import io.capstan.redis.resp.Reply;
import io.capstan.redis.resp.RespWriter;
import io.capstan.redis.resp.Texts;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;

/// Takes replies apart, and prints them so that different ones look different.
final class Replies {
    private Replies() {}

    /// Empty for a reply that is no aggregate.
    static List<Reply> items(Reply reply) {
        if (reply instanceof Reply.Array(List<Reply> items)) return items;
        if (reply instanceof Reply.MapOf(List<Reply> items)) return items;
        return reply instanceof Reply.SetOf(List<Reply> items) ? items : List.of();
    }

    private static boolean isAggregate(Reply reply) {
        return reply instanceof Reply.Array
                || reply instanceof Reply.MapOf
                || reply instanceof Reply.SetOf;
    }

    /// An aggregate of the same type with other items. Any other reply stays.
    static Reply with(Reply reply, List<Reply> items) {
        if (reply instanceof Reply.Array) return new Reply.Array(items);
        if (reply instanceof Reply.MapOf) return new Reply.MapOf(items);
        return reply instanceof Reply.SetOf ? new Reply.SetOf(items) : reply;
    }

    static List<Reply> leaves(Reply reply) {
        if (!isAggregate(reply)) return reply instanceof Reply.Null ? List.of() : List.of(reply);
        return items(reply).stream().flatMap(item -> leaves(item).stream()).toList();
    }

    /// The reply with the names of their types in place of its strings and numbers.
    static Reply shape(Reply reply) {
        if (reply instanceof Reply.Null) return reply;
        if (!isAggregate(reply)) return new Reply.Status(reply.getClass().getSimpleName());
        return with(reply, items(reply).stream().map(Replies::shape).toList());
    }

    static List<List<Reply>> groups(List<Reply> items, int width) {
        return items.stream().gather(Gatherers.windowFixed(width)).toList();
    }

    /// Sorts groups of `width` items.
    static Reply sorted(Reply reply, int width) {
        Map<String, List<Reply>> byText = new TreeMap<>();
        for (List<Reply> group : groups(items(reply), width))
            byText.computeIfAbsent(print(new Reply.Array(group)), _ -> new ArrayList<>())
                    .addAll(group);
        return with(reply, byText.values().stream().flatMap(List::stream).toList());
    }

    static String text(Reply reply) {
        return reply instanceof Reply.Bulk(Bytes value) ? Texts.of(value) : print(reply);
    }

    static String print(Reply reply) {
        if (reply instanceof Reply.Bulk) return '"' + text(reply) + '"';
        if (reply instanceof Reply.Null(boolean isArray)) return isArray ? "*nil" : "nil";
        if (!isAggregate(reply)) return Texts.of(RespWriter.encode(reply, true)).stripTrailing();
        String opening =
                reply instanceof Reply.MapOf ? "%[" : reply instanceof Reply.SetOf ? "~[" : "[";
        return items(reply).stream()
                .map(Replies::print)
                .collect(Collectors.joining(" ", opening, "]"));
    }
}
