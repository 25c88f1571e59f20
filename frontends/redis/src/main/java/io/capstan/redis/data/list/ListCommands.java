package io.capstan.redis.data.list;

import io.capstan.core.Bytes;
import io.capstan.redis.command.Call;
import io.capstan.redis.command.Command;
import io.capstan.redis.command.Keys;
import io.capstan.redis.data.Counts;
import io.capstan.redis.data.Ranks;
import io.capstan.redis.resp.RedisError;
import io.capstan.redis.resp.Reply;
import io.capstan.redis.store.Tree;
import io.capstan.redis.store.Type;
import io.capstan.redis.store.Value;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// The commands on lists. A list is its value's tree, used by rank.
public final class ListCommands {
    private ListCommands() {}

    public static List<Command> all() {
        List<Command> all = new ArrayList<>(ListEnds.commands());
        all.addAll(
                List.of(
                        Command.reads("llen", 2, Keys.FIRST, ListCommands::length),
                        Command.reads("lindex", 3, Keys.FIRST, ListCommands::get),
                        Command.reads("lrange", 4, Keys.FIRST, ListCommands::range),
                        Command.reads("lpos", -3, Keys.FIRST, ListCommands::positions),
                        Command.writes("lset", 4, Keys.FIRST, ListCommands::set),
                        Command.writes("linsert", 5, Keys.FIRST, ListCommands::insert),
                        Command.frees("lrem", 4, Keys.FIRST, ListCommands::remove),
                        Command.frees("ltrim", 4, Keys.FIRST, ListCommands::trim)));
        return all;
    }

    private static Value open(Call call) {
        return call.database().open(call.get(1), Type.LIST);
    }

    private static Reply length(Call call) {
        return Reply.of(open(call).tree().size());
    }

    private static Ranks index(Call call, Tree list) {
        long index = call.integer(2);
        return Ranks.between(index, index, list.size());
    }

    private static Reply get(Call call) {
        Tree list = open(call).tree();
        Ranks ranks = list.isEmpty() ? Ranks.NONE : index(call, list);
        return ranks.size() == 0 ? Reply.NULL : Reply.of(list.at(ranks.from()).value());
    }

    private static Reply set(Call call) {
        Value list = open(call);
        if (list.tree().isEmpty()) throw RedisError.noSuchKey();
        Ranks ranks = index(call, list.tree());
        if (ranks.size() == 0) throw RedisError.of("index out of range");
        list.tree().set(ranks.from(), call.get(3));
        call.database().save(list, "lset");
        return Reply.OK;
    }

    private static Ranks indexes(Call call) {
        return Ranks.between(call.integer(2), call.integer(3), open(call).tree().size());
    }

    private static Reply range(Call call) {
        Ranks ranks = indexes(call);
        List<Reply> elements = new ArrayList<>();
        open(call)
                .tree()
                .scan(
                        ranks.from(),
                        ranks.until(),
                        false,
                        item -> elements.add(Reply.of(item.value())));
        return new Reply.Array(elements);
    }

    /// Redis announces a trim that removes nothing, too.
    private static Reply trim(Call call) {
        Ranks kept = indexes(call);
        Value list = open(call);
        if (list.tree().isEmpty()) return Reply.OK;
        list.tree().removeRange(kept.size() == 0 ? 0 : kept.until(), list.tree().size());
        list.tree().removeRange(0, kept.from());
        call.database().save(list, "ltrim");
        return Reply.OK;
    }

    private static Reply insert(Call call) {
        boolean isAfter = call.word(2).equals("after");
        if (!isAfter && !call.word(2).equals("before")) throw RedisError.syntax();
        Value list = open(call);
        if (list.tree().isEmpty()) return Reply.of(0);
        List<Long> pivot = search(call, call.get(3), false, 1, Long.MAX_VALUE);
        if (pivot.isEmpty()) return Reply.of(-1);
        list.tree().insert(pivot.getFirst() + (isAfter ? 1 : 0), call.get(4));
        call.database().save(list, "linsert");
        return Reply.of(list.tree().size());
    }

    private static Reply remove(Call call) {
        long count = Counts.signed(call, 2);
        List<Long> ranks =
                search(call, call.get(3), count < 0, orAll(Math.abs(count)), Long.MAX_VALUE);
        Value list = open(call);
        for (long rank : count < 0 ? ranks : ranks.reversed()) list.tree().removeAt(rank);
        if (!ranks.isEmpty()) call.database().save(list, "lrem");
        return Reply.of(ranks.size());
    }

    private static Reply positions(Call call) {
        long rank = 1;
        long count = -1;
        long compared = 0;
        for (int i = 3; i < call.size(); i += 2) {
            switch (call.word(i)) {
                case "rank" -> rank = Counts.signed(call, i + 1);
                case "count" -> count = call.integer(i + 1, 0, "COUNT can't be negative");
                case "maxlen" -> compared = call.integer(i + 1, 0, "MAXLEN can't be negative");
                default -> throw RedisError.syntax();
            }
            if (rank == 0)
                throw RedisError.of(
                        "RANK can't be zero: use 1 to start from the first match, 2 from the second"
                                + " ... or use negative to start from the end of the list");
        }
        long skipped = Math.abs(rank) - 1;
        long wanted = skipped + Math.min(orAll(Math.abs(count)), Long.MAX_VALUE - skipped);
        Stream<Reply> found =
                search(call, call.get(2), rank < 0, wanted, orAll(compared)).stream()
                        .skip(skipped)
                        .map(Reply::of);
        return count < 0 ? found.findFirst().orElse(Reply.NULL) : new Reply.Array(found.toList());
    }

    private static long orAll(long count) {
        return count == 0 ? Long.MAX_VALUE : count;
    }

    /// The ranks of the first `wanted` equal elements among the `compared` at one end.
    private static List<Long> search(
            Call call, Bytes element, boolean fromEnd, long wanted, long compared) {
        Tree list = open(call).tree();
        Ranks ranks = new Ranks(0, list.size()).limited(0, compared, fromEnd);
        List<Long> found = new ArrayList<>();
        long[] rank = {fromEnd ? list.size() - 1 : 0};
        list.scan(
                ranks.from(),
                ranks.until(),
                fromEnd,
                item -> {
                    call.database().spend(Math.min(item.value().length(), element.length()) / 256);
                    if (item.value().equals(element)) found.add(rank[0]);
                    rank[0] += fromEnd ? -1 : 1;
                    return found.size() < wanted;
                });
        return found;
    }
}
