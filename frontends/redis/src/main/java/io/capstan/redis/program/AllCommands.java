package io.capstan.redis.program;

import io.capstan.redis.command.Command;
import io.capstan.redis.command.CommandTable;
import io.capstan.redis.data.ChannelCommands;
import io.capstan.redis.data.ExpiryCommands;
import io.capstan.redis.data.KeyCommands;
import io.capstan.redis.data.ObjectCommands;
import io.capstan.redis.data.SessionSteps;
import io.capstan.redis.data.dump.DumpCommands;
import io.capstan.redis.data.hash.HashCommands;
import io.capstan.redis.data.list.ListCommands;
import io.capstan.redis.data.set.SetCommands;
import io.capstan.redis.data.sort.SortCommands;
import io.capstan.redis.data.stream.StreamCommands;
import io.capstan.redis.data.string.BitCommands;
import io.capstan.redis.data.string.HyperLogLogCommands;
import io.capstan.redis.data.string.StringCommands;
import io.capstan.redis.data.zset.SortedSetCommands;
import io.capstan.redis.script.ScriptCommands;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Lists the commands of the port, under their headings in the manual.
public final class AllCommands {
    private AllCommands() {}

    public static CommandTable table() {
        Map<String, List<Command>> groups = new LinkedHashMap<>();
        groups.put("strings", StringCommands.all());
        groups.put("bits", BitCommands.all());
        groups.put("HyperLogLog", HyperLogLogCommands.all());
        groups.put("hashes", HashCommands.all());
        groups.put("lists", ListCommands.all());
        groups.put("sets", SetCommands.all());
        groups.put("sorted sets", SortedSetCommands.all());
        groups.put("streams", StreamCommands.all());
        groups.put("sorting", SortCommands.all());
        groups.put("keys", KeyCommands.all());
        groups.put("objects", ObjectCommands.all());
        groups.put("copying", DumpCommands.all());
        groups.put("expiry", ExpiryCommands.all());
        groups.put("scripts", ScriptCommands.all());
        groups.put("publish and subscribe", ChannelCommands.all());
        groups.put("connection", SessionSteps.all());
        return new CommandTable(groups);
    }
}
