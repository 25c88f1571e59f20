package io.capstan.redis;

import io.capstan.core.Bytes;
import io.capstan.core.request.ProgramCall;
import io.capstan.kernel.program.RowsInMemory;
import io.capstan.kernel.program.ShardPrograms;
import io.capstan.redis.command.Command;
import io.capstan.redis.command.CommandTable;
import io.capstan.redis.program.AllCommands;
import io.capstan.redis.program.Answer;
import io.capstan.redis.program.Batch;
import io.capstan.redis.program.DatabaseProgram;
import io.capstan.redis.program.Output;
import io.capstan.redis.program.Unit;
import io.capstan.redis.resp.Numbers;
import io.capstan.redis.resp.RedisError;
import io.capstan.redis.resp.Reply;
import io.capstan.redis.resp.ReplyReader;
import io.capstan.redis.resp.Texts;
import io.capstan.redis.store.Database;
import io.capstan.redis.store.Limits;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// One database in memory, on which tests run commands through the shard program.
public final class TestDatabase {
    public static final long START_MILLIS = 1_800_000_000_000L;

    public final RowsInMemory shard =
            new RowsInMemory(
                    ShardPrograms.BUILT_IN.with(DatabaseProgram.KIND, new DatabaseProgram()),
                    START_MILLIS);

    private final CommandTable commands = AllCommands.table();

    public boolean isResp3;

    /// Null for the calls of cluster version 14.
    public @Nullable Limits limits = new Limits(300_000, 128 << 20, true, false);

    /// Runs a command whose words are separated by blanks, and [prints][#print] the reply.
    public String run(String line) {
        return print(call(line.split(" ")));
    }

    public Reply call(String... words) {
        return call(Stream.of(words).map(Texts::bytes).toList());
    }

    /// A blocking command that finds nothing gives the reply for its timeout.
    public Reply call(List<Bytes> words) {
        try {
            commands.find(words);
        } catch (RedisError error) {
            return error.reply();
        }
        return ReplyReader.decode(answer(Unit.of(words, isResp3)).reply());
    }

    /// Like a gateway, it tries reads as a query first.
    public Answer answer(Unit unit) {
        boolean writes =
                unit.commands().stream()
                        .anyMatch(words -> commands.findAny(words).is(Command.Flag.WRITES));
        Output output =
                writes
                        ? new Output.NeedsCommand()
                        : Output.decode(shard.query(callOf(Database.Mode.QUERY, unit)));
        if (output instanceof Output.NeedsCommand)
            output = Output.decode(shard.command(callOf(Database.Mode.COMMAND, unit)));
        return output instanceof Output.Rejected rejected
                ? rejected.answer()
                : ((Output.Answered) output).answers().getFirst();
    }

    private ProgramCall callOf(Database.Mode mode, Unit unit) {
        return new Batch(mode, false, 0, 0, limits, 1, List.of(unit)).call();
    }

    /// A short form such as `[a, 1, nil]`. An error begins with `-`.
    public static String print(Reply reply) {
        return switch (reply) {
            case Reply.Status(String text) -> text;
            case Reply.Failure(String text) -> "-" + text;
            case Reply.Int(long value) -> Long.toString(value);
            case Reply.Bulk(Bytes value) -> Texts.of(value);
            case Reply.Null _ -> "nil";
            case Reply.Array(List<Reply> items) -> print(items, "[", "]");
            case Reply.MapOf(List<Reply> items) -> print(items, "{", "}");
            case Reply.SetOf(List<Reply> items) -> print(items, "(", ")");
            case Reply.Push(List<Reply> items) -> print(items, "<", ">");
            case Reply.Decimal(double value) -> Numbers.print(value);
            case Reply.Bool(boolean value) -> Boolean.toString(value);
            case Reply.BigNumber(String digits) -> digits;
            case Reply.Verbatim(_, Bytes value) -> Texts.of(value);
        };
    }

    private static String print(List<Reply> items, String open, String close) {
        return items.stream()
                .map(TestDatabase::print)
                .collect(Collectors.joining(", ", open, close));
    }
}
