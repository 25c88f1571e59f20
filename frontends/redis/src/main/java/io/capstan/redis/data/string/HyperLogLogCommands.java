package io.capstan.redis.data.string;

import io.capstan.core.Bytes;
import io.capstan.redis.command.Call;
import io.capstan.redis.command.Command;
import io.capstan.redis.command.Keys;
import io.capstan.redis.resp.Reply;
import java.util.List;
import java.util.stream.Stream;

/// The commands on a [HyperLogLog].
public final class HyperLogLogCommands {
    /// The cost of passing all registers once.
    private static final int PASS_UNITS = HyperLogLog.REGISTERS / 64;

    private HyperLogLogCommands() {}

    public static List<Command> all() {
        return Stream.of(
                        Command.writes("pfadd", -2, Keys.FIRST, HyperLogLogCommands::add),
                        Command.reads(
                                "pfcount",
                                -2,
                                Keys.ALL,
                                call -> Reply.of(union(call, call.from(1)).count())),
                        Command.writes("pfmerge", -2, Keys.ALL, HyperLogLogCommands::merge))
                .map(command -> command.with(Command.Flag.NEEDS_LIMITS))
                .toList();
    }

    private static Reply add(Call call) {
        HyperLogLog sketch = union(call, List.of(call.get(1)));
        boolean hasChanged = call.database().find(call.get(1)) == null;
        for (Bytes element : call.from(2)) hasChanged |= sketch.add(element);
        if (hasChanged) StringCommands.replace(call, sketch.encode(), "pfadd");
        return Reply.oneIf(hasChanged);
    }

    private static Reply merge(Call call) {
        StringCommands.replace(call, union(call, call.from(1)).encode(), "pfadd");
        return Reply.OK;
    }

    private static HyperLogLog union(Call call, List<Bytes> keys) {
        HyperLogLog union = new HyperLogLog();
        call.database().spend(PASS_UNITS);
        for (Bytes key : keys) {
            StringValue string = StringValue.find(call.database(), key);
            if (string == null) continue;
            call.database().spend(PASS_UNITS);
            union.merge(string);
        }
        return union;
    }
}
