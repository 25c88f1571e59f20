package io.capstan.redis.script;

import io.capstan.core.Bytes;
import io.capstan.lua.Lua;
import io.capstan.lua.value.Budget;
import io.capstan.lua.value.Table;
import io.capstan.lua.value.Values;
import io.capstan.lua.vm.Arguments;
import io.capstan.lua.vm.Completion;
import io.capstan.lua.vm.Machine;
import io.capstan.redis.command.Call;
import io.capstan.redis.command.Command;
import io.capstan.redis.resp.RedisError;
import io.capstan.redis.resp.Reply;
import io.capstan.redis.resp.Texts;
import io.capstan.redis.store.BudgetExceeded;
import io.capstan.redis.store.Database;
import io.capstan.redis.store.Limits;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// One run of a script: its budget, and the commands that it calls.
///
/// A script that fails keeps its earlier writes, as in Redis. One that exceeds its budget changes
/// nothing.
final class ScriptRun {
    /// The two limits of a script in a call without [Limits].
    static final int MAX_STEPS = 10_000_000;

    /// All strings, tables and functions that a run makes, also those that it has dropped again.
    static final int MAX_ALLOCATED_BYTES = 64 << 20;

    /// Otherwise it has so many steps for each of its call.
    private static final long STEPS_PER_CALL_STEP = 64;

    /// The database's budget pays for Lua's, so that many scripts in one batch end that batch.
    private static final int STEPS_PER_UNIT = 8;

    private static final int BYTES_PER_UNIT = 128;

    /// A command takes about as long as so many steps. So an endless loop of commands ends by this
    /// budget too, and as soon.
    private static final int COMMAND_STEPS = 200;

    /// The commands that a connection's session carries out. The shard does not know them.
    private static final List<String> OF_SESSIONS =
            List.of(
                    ("acl auth client command config discard exec flushall function hello info multi psubscribe"
                                    + " punsubscribe quit readonly readwrite reset role ssubscribe subscribe sunsubscribe"
                                    + " unsubscribe unwatch wait watch")
                            .split(" "));

    private final Call call;
    private final boolean mayWrite;
    private final @Nullable Limits limits;
    private final long maxSteps;
    private final long maxBytes;
    private final Budget budget;

    /// The part of the used budget that the database holds.
    private long bytesOfCommands;

    /// As in Redis, a full database judges only a script's first write, and so stops none halfway.
    private boolean mustFreeSpace;

    /// The protocol in which the script sees replies. That of its client does not matter.
    boolean isResp3;

    ScriptRun(Call call, boolean mayWrite) {
        this.call = call;
        this.mayWrite = mayWrite;
        limits = call.database().limits();
        maxSteps =
                limits == null
                        ? MAX_STEPS
                        : STEPS_PER_CALL_STEP * call.database().scaled(limits.steps());
        maxBytes =
                limits == null
                        ? MAX_ALLOCATED_BYTES
                        : limits.memoryBytes() - call.database().heldBytes();
        budget = new Budget(maxSteps, maxBytes, limits != null);
        mustFreeSpace = limits != null && limits.isFull();
    }

    Reply run(Lua lua, Script script, int keys) {
        Reply reply;
        try {
            reply = execute(lua, script, keys);
        } catch (io.capstan.lua.value.BudgetExceeded exceeded) {
            pay();
            throw overBudget(exceeded.resource());
        }
        pay();
        return reply;
    }

    private Reply execute(Lua lua, Script script, int keys) {
        Map<String, Object> globals = new LinkedHashMap<>();
        globals.put("KEYS", strings(call.from(3).subList(0, keys)));
        globals.put("ARGV", strings(call.from(3 + keys)));
        Machine machine = lua.start(budget, call.database().random(), globals, this);
        return switch (machine.protectedCall(machine.load(script.chunk()))) {
            case Completion.Returned returned ->
                    new ToReply(isResp3, budget).convert(returned.first());
            case Completion.Failed failed ->
                    new Reply.Failure(
                            message(failed.error())
                                    + " script: on @"
                                    + failed.chunkName()
                                    + ":"
                                    + failed.line()
                                    + ".");
        };
    }

    private Table strings(List<Bytes> words) {
        Table table = new Table(budget);
        for (Bytes word : words)
            table.setAt(table.length() + 1L, ToLua.string(word, budget), budget);
        return table;
    }

    private String message(Object error) {
        if (!(error instanceof Table table)) return "ERR " + Values.describe(error, budget);
        String text = Values.toText(table.get("err", budget), budget);
        return text == null ? "ERR unknown error" : text;
    }

    /// Runs the command of a `redis.call`. An error is a reply.
    Reply command(Arguments arguments) {
        budget.steps(COMMAND_STEPS);
        try {
            List<Bytes> words = words(arguments);
            Command command = find(words);
            if (command.is(Command.Flag.NOT_IN_SCRIPTS)) throw notAllowed();
            if (command.is(Command.Flag.WRITES) && !mayWrite)
                throw RedisError.of("Write commands are not allowed from read-only scripts.");
            if (mustFreeSpace && !command.freesSpace())
                throw new RedisError(
                        "OOM command not allowed when the database is full; delete keys, or give its table more space");
            if (command.is(Command.Flag.WRITES)) mustFreeSpace = false;
            return runInSharedMemory(
                    new Call(
                            call.database(),
                            call.commands(),
                            command,
                            words,
                            isResp3,
                            Call.Origin.SCRIPT));
        } catch (RedisError error) {
            return error.reply();
        }
    }

    /// Under [Limits], a command has the memory that the script has left, and the other way round.
    private Reply runInSharedMemory(Call inner) {
        if (limits == null) return inner.run();
        Database database = call.database();
        long heldBefore = database.heldBytes();
        long allocated = maxBytes - budget.remainingBytes() - bytesOfCommands;
        database.hold(allocated);
        try {
            return inner.run();
        } finally {
            database.hold(-allocated);
            long added = Math.min(database.heldBytes() - heldBefore, budget.remainingBytes());
            bytesOfCommands += added;
            budget.allocate(added);
        }
    }

    /// Whether the user is known to have the grants for a command. To start a script it needs those
    /// for the whole database: `read`, and `write` unless it has sent `EVAL_RO`.
    boolean isGranted(Arguments arguments) {
        budget.steps(COMMAND_STEPS);
        List<Bytes> words = words(arguments);
        if (OF_SESSIONS.contains(Texts.word(words.getFirst()))) return true;
        Command command = call.commands().named(words);
        if (command == null || command.is(Command.Flag.INTERNAL))
            throw RedisError.of("Invalid command passed to server.acl_check_cmd()");
        return !command.is(Command.Flag.WRITES) || !call.name().endsWith("_ro");
    }

    private List<Bytes> words(Arguments arguments) {
        if (arguments.count() == 0)
            throw RedisError.of("Please specify at least one argument for this call");
        List<Bytes> words = new ArrayList<>(arguments.count());
        for (int i = 1; i <= arguments.count(); i++)
            words.add(ToReply.bytes(word(arguments.get(i)), budget));
        return words;
    }

    /// A number keeps all its digits here, unlike in `tostring`.
    private String word(Object value) {
        if (value instanceof String text) return text;
        if (!(value instanceof Double number))
            throw RedisError.of("Command arguments must be strings or integers");
        return ToLua.decimal(number + 0.0, budget); // -0 becomes 0
    }

    private static RedisError notAllowed() {
        return RedisError.of("This Redis command is not allowed from script");
    }

    private Command find(List<Bytes> words) {
        if (OF_SESSIONS.contains(Texts.word(words.getFirst()))) throw notAllowed();
        try {
            return call.commands().find(words);
        } catch (RedisError error) {
            String text = error.reply().text();
            if (text.startsWith("ERR unknown command"))
                throw RedisError.of("Unknown command called from script");
            if (text.startsWith("ERR wrong number"))
                throw RedisError.of("Wrong number of args calling command from script");
            throw error;
        }
    }

    private void pay() {
        long steps = maxSteps - budget.remainingSteps();
        long bytes = maxBytes - budget.remainingBytes() - bytesOfCommands;
        call.database().spend(steps / STEPS_PER_UNIT + bytes / BYTES_PER_UNIT);
    }

    private BudgetExceeded overBudget(io.capstan.lua.value.BudgetExceeded.Resource resource) {
        if (limits != null)
            return switch (resource) {
                case STEPS -> limits.stepsExceeded();
                case BYTES -> limits.memoryExceeded();
            };
        String cause =
                switch (resource) {
                    case STEPS -> "needs more than " + MAX_STEPS + " steps";
                    case BYTES -> "allocates more than " + MAX_ALLOCATED_BYTES + " bytes";
                };
        return new BudgetExceeded(
                "ERR the script "
                        + cause
                        + ", so its changes were taken back; do less in one script");
    }
}
