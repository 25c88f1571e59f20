package io.capstan.redis.script;

import io.capstan.core.Bytes;
import io.capstan.lua.Lua;
import io.capstan.redis.command.Call;
import io.capstan.redis.command.Command;
import io.capstan.redis.command.Keys;
import io.capstan.redis.resp.RedisError;
import io.capstan.redis.resp.Reply;
import io.capstan.redis.resp.Texts;
import io.capstan.redis.store.Database;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// The commands that run and keep Lua scripts.
///
/// A script runs at the shard, on every replica, as part of one log entry. So it is atomic, and may
/// use keys that it has not declared.
public final class ScriptCommands {
    private final Lua lua = RedisLibrary.lua();
    private final ScriptCache cache = new ScriptCache();

    private ScriptCommands() {}

    public static List<Command> all() {
        ScriptCommands scripts = new ScriptCommands();
        return Stream.of(
                        Command.writes("eval", -3, Keys.ANY, call -> scripts.eval(call, false))
                                .with(Command.Flag.MAY_FREE),
                        Command.writes(
                                        "evalsha",
                                        -3,
                                        Keys.ANY,
                                        call -> scripts.evalSha(call, false))
                                .with(Command.Flag.MAY_FREE),
                        Command.reads("eval_ro", -3, Keys.ANY, call -> scripts.eval(call, true)),
                        Command.reads(
                                "evalsha_ro", -3, Keys.ANY, call -> scripts.evalSha(call, true)),
                        Command.writes("script|load", 3, Keys.ANY, scripts::load)
                                .with(Command.Flag.MAY_FREE),
                        Command.reads("script|exists", -3, Keys.NONE, ScriptCommands::exists),
                        Command.frees("script|flush", -2, Keys.ANY, ScriptCommands::flush),
                        Command.reads("script|kill", 2, Keys.NONE, ScriptCommands::kill))
                .map(command -> command.with(Command.Flag.NOT_IN_SCRIPTS))
                .toList();
    }

    /// `EVAL_RO` keeps nothing, because it need not pass the log.
    private Reply eval(Call call, boolean isReadOnly) {
        int keys = keyCount(call);
        Bytes source = call.get(1);
        Script script = compile(call, Script.sha1(source), source);
        if (!isReadOnly) new ScriptStore(call.database()).keep(script.sha(), source);
        return run(script, call, keys, isReadOnly);
    }

    private Reply evalSha(Call call, boolean isReadOnly) {
        String sha = call.word(1);
        Bytes source = new ScriptStore(call.database()).source(sha);
        if (source == null) throw new RedisError("NOSCRIPT No matching script. Please use EVAL.");
        int keys = keyCount(call);
        return run(compile(call, sha, source), call, keys, isReadOnly);
    }

    private Reply run(Script script, Call call, int keys, boolean isReadOnly) {
        if (isReadOnly && script.access() == Script.Access.WRITES)
            throw RedisError.of("Can not execute a script with write flag using *_ro command.");
        boolean mayWrite = !isReadOnly && script.access() != Script.Access.READS;
        return new ScriptRun(call, mayWrite).run(lua, script, keys);
    }

    private Script compile(Call call, String sha, Bytes source) {
        Script.requireFits(source);
        Database database = call.database();
        return database.attachment(UsedScripts.class, UsedScripts::new)
                .compile(sha, source, cache, database);
    }

    private static int keyCount(Call call) {
        long keys = call.integer(2);
        if (keys < 0) throw RedisError.of("Number of keys can't be negative");
        if (keys > call.size() - 3)
            throw RedisError.of("Number of keys can't be greater than number of args");
        return (int) keys;
    }

    private Reply load(Call call) {
        Bytes source = call.get(2);
        String sha = compile(call, Script.sha1(source), source).sha();
        new ScriptStore(call.database()).load(sha, source);
        return Reply.of(sha);
    }

    private static Reply exists(Call call) {
        ScriptStore store = new ScriptStore(call.database());
        List<Reply> found = new ArrayList<>();
        for (Bytes sha : call.from(2))
            found.add(Reply.oneIf(store.source(Texts.word(sha)) != null));
        return new Reply.Array(found);
    }

    private static Reply flush(Call call) {
        if (call.size() > 3
                || (call.size() == 3 && !List.of("sync", "async").contains(call.word(2))))
            throw RedisError.of("SCRIPT FLUSH only support SYNC|ASYNC option");
        new ScriptStore(call.database()).clear();
        return Reply.OK;
    }

    /// No command runs beside a script, and its budget ends every script.
    private static Reply kill(Call call) {
        throw new RedisError("NOTBUSY No scripts in execution right now.");
    }
}
