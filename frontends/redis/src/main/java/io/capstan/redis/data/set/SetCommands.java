package io.capstan.redis.data.set;

import io.capstan.core.Bytes;
import io.capstan.redis.command.Call;
import io.capstan.redis.command.Command;
import io.capstan.redis.command.Keys;
import io.capstan.redis.data.Counts;
import io.capstan.redis.data.MemberScan;
import io.capstan.redis.data.NumberedMembers;
import io.capstan.redis.resp.RedisError;
import io.capstan.redis.resp.Reply;
import io.capstan.redis.store.Database;
import io.capstan.redis.store.Item;
import io.capstan.redis.store.Type;
import java.util.ArrayList;
import java.util.List;

/// The commands on sets, whose members are [NumberedMembers] without values.
public final class SetCommands {
    private SetCommands() {}

    public static List<Command> all() {
        List<Command> all =
                new ArrayList<>(
                        List.of(
                                Command.writes("sadd", -3, Keys.FIRST, SetCommands::add),
                                Command.frees("srem", -3, Keys.FIRST, SetCommands::remove),
                                Command.frees("spop", -2, Keys.FIRST, SetCommands::pop),
                                Command.frees("smove", 4, Keys.FIRST_TWO, SetCommands::move),
                                Command.reads("scard", 2, Keys.FIRST, SetCommands::size),
                                Command.reads("sismember", 3, Keys.FIRST, SetCommands::has),
                                Command.reads("smismember", -3, Keys.FIRST, SetCommands::hasEach),
                                Command.reads("smembers", 2, Keys.FIRST, SetCommands::members),
                                Command.reads("srandmember", -2, Keys.FIRST, SetCommands::random),
                                Command.reads("sscan", -3, Keys.FIRST, SetCommands::scan)));
        all.addAll(SetAlgebra.commands());
        return all;
    }

    private static NumberedMembers open(Call call) {
        return NumberedMembers.open(call.database(), call.get(1), Type.SET);
    }

    private static Reply add(Call call) {
        NumberedMembers set = open(call);
        return changed(call, set, call.from(2).stream().filter(set::add).count());
    }

    private static Reply remove(Call call) {
        NumberedMembers set = open(call);
        return changed(call, set, call.from(2).stream().filter(set::remove).count());
    }

    private static Reply changed(Call call, NumberedMembers set, long members) {
        if (members > 0) call.database().save(set.value(), call.name());
        return Reply.of(members);
    }

    private static Reply pop(Call call) {
        if (call.size() > 3) throw RedisError.syntax();
        long count = call.size() == 3 ? Counts.notNegative(call, 2) : 1;
        NumberedMembers set = open(call);
        List<Item> taken = set.picks(call.database()).some(count);
        if (taken.size() == set.size()) set.value().tree().removeRange(0, set.size());
        else for (Item member : taken) set.remove(member.key());
        if (!taken.isEmpty()) call.database().save(set.value(), "spop");
        if (call.size() == 3) return new Reply.SetOf(names(taken));
        return taken.isEmpty() ? Reply.NULL : Reply.of(taken.getFirst().key());
    }

    private static Reply move(Call call) {
        Database database = call.database();
        if (database.find(call.get(1)) == null) return Reply.of(0);
        NumberedMembers source = open(call);
        NumberedMembers target = NumberedMembers.open(database, call.get(2), Type.SET);
        Bytes member = call.get(3);
        if (call.get(1).equals(call.get(2))) return Reply.oneIf(source.has(member));
        if (!source.remove(member)) return Reply.of(0);
        database.save(source.value(), "srem");
        if (target.add(member)) database.save(target.value(), "sadd");
        return Reply.of(1);
    }

    private static Reply size(Call call) {
        return Reply.of(open(call).size());
    }

    private static Reply has(Call call) {
        return Reply.oneIf(open(call).has(call.get(2)));
    }

    private static Reply hasEach(Call call) {
        return new Reply.Array(
                call.from(2).stream().map(open(call)::has).map(Reply::oneIf).toList());
    }

    private static Reply members(Call call) {
        return new Reply.SetOf(names(open(call).all()));
    }

    private static Reply random(Call call) {
        if (call.size() > 3) throw RedisError.syntax();
        if (call.size() == 2) return open(call).picks(call.database()).one(Item::key);
        long count = Counts.signed(call, 2);
        return new Reply.Array(names(open(call).picks(call.database()).some(count)));
    }

    private static Reply scan(Call call) {
        return new NumberedMembers(MemberScan.open(call, Type.SET)).scan(call);
    }

    private static List<Reply> names(List<Item> members) {
        return members.stream().map(member -> Reply.of(member.key())).toList();
    }
}
