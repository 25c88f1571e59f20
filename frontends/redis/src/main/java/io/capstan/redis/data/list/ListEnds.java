package io.capstan.redis.data.list;

import io.capstan.core.Bytes;
import io.capstan.redis.command.Call;
import io.capstan.redis.command.Command;
import io.capstan.redis.command.Keys;
import io.capstan.redis.data.Counts;
import io.capstan.redis.data.Pops;
import io.capstan.redis.resp.RedisError;
import io.capstan.redis.resp.Reply;
import io.capstan.redis.store.Database;
import io.capstan.redis.store.Tree;
import io.capstan.redis.store.Type;
import io.capstan.redis.store.Value;
import java.util.ArrayList;
import java.util.List;

/// The commands that push, pop and move the elements at the ends of lists.
final class ListEnds {
    private static final boolean LEFT = false;
    private static final boolean RIGHT = true;

    private static final Pops POPS = new Pops(Type.LIST, "left", "right", ListEnds::take);

    private ListEnds() {}

    static List<Command> commands() {
        return List.of(
                Command.writes("lpush", -3, Keys.FIRST, call -> push(call, LEFT, true)),
                Command.writes("rpush", -3, Keys.FIRST, call -> push(call, RIGHT, true)),
                Command.writes("lpushx", -3, Keys.FIRST, call -> push(call, LEFT, false)),
                Command.writes("rpushx", -3, Keys.FIRST, call -> push(call, RIGHT, false)),
                Command.frees("lpop", -2, Keys.FIRST, call -> pop(call, LEFT)),
                Command.frees("rpop", -2, Keys.FIRST, call -> pop(call, RIGHT)),
                POPS.counted("lmpop"),
                POPS.blocking("blpop", LEFT),
                POPS.blocking("brpop", RIGHT),
                POPS.blockingCounted("blmpop"),
                Command.frees("lmove", 5, Keys.FIRST_TWO, call -> move(call, false)),
                Command.frees(
                        "rpoplpush", 3, Keys.FIRST_TWO, call -> move(call, RIGHT, LEFT, false)),
                Pops.waiting(Command.frees("blmove", 6, Keys.FIRST_TWO, call -> move(call, true))),
                Pops.waiting(
                        Command.frees(
                                "brpoplpush",
                                4,
                                Keys.FIRST_TWO,
                                call -> move(call, RIGHT, LEFT, true))));
    }

    private static Reply push(Call call, boolean atEnd, boolean creates) {
        Value list = call.database().open(call.get(1), Type.LIST);
        if (creates || !list.tree().isEmpty()) add(call.database(), list, atEnd, call.from(2));
        return Reply.of(list.tree().size());
    }

    private static void add(Database database, Value list, boolean atEnd, List<Bytes> elements) {
        for (Bytes element : elements) list.tree().insert(atEnd ? list.tree().size() : 0, element);
        database.save(list, atEnd ? "rpush" : "lpush");
    }

    private static Reply pop(Call call, boolean fromEnd) {
        if (call.size() > 3) throw RedisError.arity(call.name());
        boolean hasCount = call.size() == 3;
        long count = hasCount ? Counts.notNegative(call, 2) : 1;
        Value list = call.database().find(call.get(1), Type.LIST);
        if (list == null) return hasCount ? Reply.NULL_ARRAY : Reply.NULL;
        List<Reply> elements =
                take(call.database(), list, fromEnd, count).stream().map(List::getFirst).toList();
        return hasCount ? new Reply.Array(elements) : elements.getFirst();
    }

    private static List<List<Reply>> take(
            Database database, Value list, boolean fromEnd, long count) {
        Tree tree = list.tree();
        List<List<Reply>> taken = new ArrayList<>();
        while (taken.size() < count && !tree.isEmpty())
            taken.add(List.of(Reply.of(removeOne(tree, fromEnd))));
        if (count > 0) database.save(list, fromEnd ? "rpop" : "lpop");
        return taken;
    }

    private static Bytes removeOne(Tree list, boolean fromEnd) {
        return list.removeAt(fromEnd ? list.size() - 1 : 0).value();
    }

    private static Reply move(Call call, boolean blocks) {
        return move(call, POPS.isEnd(call, 3), POPS.isEnd(call, 4), blocks);
    }

    private static Reply move(Call call, boolean fromEnd, boolean toEnd, boolean blocks) {
        long timeoutMillis = blocks ? call.timeoutMillis(call.size() - 1) : 0;
        Value source = POPS.firstOf(call, List.of(call.get(1)));
        if (source == null) {
            Reply timedOut = blocks ? call.await(timeoutMillis, call.from(0)) : Reply.NULL;
            return call.pendingWait() == null ? Reply.NULL : timedOut;
        }
        Value target = call.database().open(call.get(2), Type.LIST);
        Bytes element = removeOne(source.tree(), fromEnd);
        add(call.database(), target, toEnd, List.of(element));
        call.database().save(source, fromEnd ? "rpop" : "lpop");
        return Reply.of(element);
    }
}
