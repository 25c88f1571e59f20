package io.capstan.redis.data.set;

import io.capstan.core.Bytes;
import io.capstan.redis.command.Call;
import io.capstan.redis.command.Command;
import io.capstan.redis.command.Keys;
import io.capstan.redis.data.Counts;
import io.capstan.redis.data.NumberedMembers;
import io.capstan.redis.resp.RedisError;
import io.capstan.redis.resp.Reply;
import io.capstan.redis.store.Database;
import io.capstan.redis.store.Type;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/// The unions, intersections and differences of sets.
final class SetAlgebra {
    private SetAlgebra() {}

    private interface Operation {
        List<Bytes> apply(Database database, List<NumberedMembers> sets);
    }

    static List<Command> commands() {
        Operation intersection = (_, sets) -> intersection(sets, Long.MAX_VALUE);
        return List.of(
                returning("sunion", SetAlgebra::union),
                returning("sinter", intersection),
                returning("sdiff", (_, sets) -> difference(sets)),
                storing("sunionstore", SetAlgebra::union),
                storing("sinterstore", intersection),
                storing("sdiffstore", (_, sets) -> difference(sets)),
                Command.reads("sintercard", -3, Keys.counted(1, false), SetAlgebra::count));
    }

    private static Command returning(String name, Operation operation) {
        return Command.reads(
                name,
                -2,
                Keys.ALL,
                call -> {
                    List<Bytes> members =
                            operation.apply(call.database(), open(call, call.from(1)));
                    if (members.size() <= NumberedMembers.SMALL_INTEGER_SET)
                        NumberedMembers.sortLeadingIntegers(members, member -> member);
                    return new Reply.SetOf(Reply.bulks(members));
                });
    }

    private static Command storing(String name, Operation operation) {
        return Command.writes(
                name,
                -3,
                Keys.ALL,
                call -> {
                    Database database = call.database();
                    List<Bytes> members = operation.apply(database, open(call, call.from(2)));
                    NumberedMembers set =
                            new NumberedMembers(database.create(call.get(1), Type.SET));
                    for (Bytes member : members) set.put(member, Bytes.EMPTY);
                    database.save(set.value(), name);
                    return Reply.of(members.size());
                });
    }

    private static Reply count(Call call) {
        long keys = Counts.ofKeys(call, 1);
        if (keys > call.size() - 2)
            throw RedisError.of("Number of keys can't be greater than number of args");
        long limit = Long.MAX_VALUE;
        for (int i = 2 + (int) keys; i < call.size(); i += 2) {
            if (!call.word(i).equals("limit")) throw RedisError.syntax();
            limit = Counts.limit(call, i + 1);
        }
        return Reply.of(
                intersection(open(call, call.from(2).subList(0, (int) keys)), limit).size());
    }

    private static List<NumberedMembers> open(Call call, List<Bytes> keys) {
        return keys.stream()
                .map(key -> NumberedMembers.open(call.database(), key, Type.SET))
                .toList();
    }

    private static List<Bytes> union(Database database, List<NumberedMembers> sets) {
        Set<Bytes> members = new LinkedHashSet<>();
        for (NumberedMembers set : sets)
            set.forEachName(member -> {
                database.spend(2 + member.length() / 32);
                members.add(member);
                return true;
            });
        return new ArrayList<>(members);
    }

    private static List<Bytes> intersection(List<NumberedMembers> sets, long limit) {
        return filter(
                sets.stream().sorted(Comparator.comparingLong(NumberedMembers::size)).toList(),
                true,
                limit);
    }

    private static List<Bytes> difference(List<NumberedMembers> sets) {
        return filter(sets, false, Long.MAX_VALUE);
    }

    /// The members of the first set that are in all others, or in none.
    private static List<Bytes> filter(List<NumberedMembers> sets, boolean isInOthers, long limit) {
        List<NumberedMembers> others = sets.subList(1, sets.size());
        List<Bytes> members = new ArrayList<>();
        sets.getFirst()
                .forEachName(member -> {
                    if (others.stream().allMatch(set -> set.has(member) == isInOthers))
                        members.add(member);
                    return members.size() < limit;
                });
        return members;
    }
}
