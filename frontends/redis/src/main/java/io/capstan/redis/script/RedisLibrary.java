package io.capstan.redis.script;

import io.capstan.lua.Lua;
import io.capstan.lua.library.Library;
import io.capstan.lua.value.Budget;
import io.capstan.lua.value.LuaError;
import io.capstan.lua.value.Table;
import io.capstan.lua.value.Values;
import io.capstan.lua.vm.Arguments;
import io.capstan.lua.vm.Builtin;
import io.capstan.redis.resp.RedisError;
import io.capstan.redis.resp.Reply;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;

/// The table `redis`, also named `server`, through which scripts reach the database.
final class RedisLibrary {
    private static final int MAX_LOG_LEVEL = 3;
    private static final int ALL_REPLICATION_FLAGS = 3;

    private RedisLibrary() {}

    static Lua lua() {
        Table redis =
                new Library("redis")
                        .function("call", arguments -> call(arguments, true))
                        .function("pcall", arguments -> call(arguments, false))
                        .function("acl_check_cmd", RedisLibrary::isGranted)
                        .function("error_reply", RedisLibrary::errorReply)
                        .function("status_reply", RedisLibrary::statusReply)
                        .function("sha1hex", RedisLibrary::sha1)
                        .function("log", RedisLibrary::log)
                        .function("setresp", RedisLibrary::setProtocol)
                        .function("set_repl", RedisLibrary::setReplication)
                        .function("replicate_commands", _ -> true)
                        .function("breakpoint", _ -> false)
                        .function("debug", _ -> Builtin.NOTHING)
                        .value("LOG_DEBUG", 0.0)
                        .value("LOG_VERBOSE", 1.0)
                        .value("LOG_NOTICE", 2.0)
                        .value("LOG_WARNING", 3.0)
                        .value("REPL_NONE", 0.0)
                        .value("REPL_AOF", 1.0)
                        .value("REPL_SLAVE", 2.0)
                        .value("REPL_REPLICA", 2.0)
                        .value("REPL_ALL", 3.0)
                        .value("REDIS_VERSION", "7.2.4")
                        .value("REDIS_VERSION_NUM", (double) 0x07_02_04)
                        .build();
        Map<String, Object> globals = new LinkedHashMap<>();
        globals.put("redis", redis);
        globals.put("server", redis);
        return new Lua(globals);
    }

    private static Object call(Arguments arguments, boolean raises) {
        ScriptRun run = arguments.machine().attachment(ScriptRun.class);
        Reply reply = run.command(arguments);
        Object value = new ToLua(run.isResp3, arguments.budget()).convert(reply);
        if (raises && reply instanceof Reply.Failure) throw LuaError.of(value);
        return value;
    }

    private static Object isGranted(Arguments arguments) {
        try {
            return arguments.machine().attachment(ScriptRun.class).isGranted(arguments);
        } catch (RedisError error) {
            throw LuaError.of(ToLua.tagged("err", error.reply().text(), arguments.budget()));
        }
    }

    /// The first word of the text is the error's code. A single word gets the code `ERR`.
    private static Object errorReply(Arguments arguments) {
        Budget budget = arguments.budget();
        if (arguments.count() != 1 || !(arguments.get(1) instanceof String text))
            return misuse(budget);
        budget.allocateString(text.length());
        int start = text.startsWith("-") ? 1 : 0;
        int end = text.length();
        while (end > start && (text.charAt(end - 1) == '\r' || text.charAt(end - 1) == '\n')) end--;
        String message = text.substring(start, end);
        return ToLua.tagged("err", message.contains(" ") ? message : "ERR " + message, budget);
    }

    private static Object statusReply(Arguments arguments) {
        if (arguments.count() != 1 || !(arguments.get(1) instanceof String text))
            return misuse(arguments.budget());
        return ToLua.tagged("ok", text, arguments.budget());
    }

    private static Table misuse(Budget budget) {
        return ToLua.tagged("err", "ERR wrong number or type of arguments", budget);
    }

    private static Object sha1(Arguments arguments) {
        Budget budget = arguments.budget();
        if (arguments.count() != 1) throw failure("wrong number of arguments", arguments);
        String text = Objects.requireNonNullElse(Values.toText(arguments.get(1), budget), "");
        budget.steps(30 + text.length() / 2L);
        budget.allocateString(40);
        return Script.sha1(ToReply.bytes(text, budget));
    }

    /// Logs nothing: every replica runs the script, and again when it replays its log.
    private static Object log(Arguments arguments) {
        if (arguments.count() < 2)
            throw failure("server.log() requires two arguments or more.", arguments);
        Double level = Values.toNumber(arguments.get(1), arguments.budget());
        if (level == null) throw failure("First argument must be a number (log level).", arguments);
        if (level < 0 || level > MAX_LOG_LEVEL) throw failure("Invalid log level.", arguments);
        return Builtin.NOTHING;
    }

    private static Object setProtocol(Arguments arguments) {
        int version = onlyInteger("setresp", arguments);
        if (version != 2 && version != 3) throw failure("RESP version must be 2 or 3.", arguments);
        arguments.machine().attachment(ScriptRun.class).isResp3 = version == 3;
        return Builtin.NOTHING;
    }

    /// Changes nothing: all writes reach all replicas.
    private static Object setReplication(Arguments arguments) {
        if ((onlyInteger("set_repl", arguments) & ~ALL_REPLICATION_FLAGS) != 0)
            throw failure(
                    "Invalid replication flags. Use REPL_AOF, REPL_REPLICA, REPL_ALL or REPL_NONE.",
                    arguments);
        return Builtin.NOTHING;
    }

    private static int onlyInteger(String function, Arguments arguments) {
        if (arguments.count() != 1)
            throw failure("server." + function + "() requires one argument.", arguments);
        Double number = Values.toNumber(arguments.get(1), arguments.budget());
        return number == null ? 0 : number.intValue();
    }

    private static LuaError failure(String message, Arguments arguments) {
        return LuaError.of(ToLua.tagged("err", "ERR " + message, arguments.budget()));
    }
}
