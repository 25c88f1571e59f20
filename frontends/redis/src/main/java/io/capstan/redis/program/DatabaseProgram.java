package io.capstan.redis.program;

import io.capstan.client.gateway.RedisFlush;
import io.capstan.core.Bytes;
import io.capstan.core.request.ProgramCall;
import io.capstan.core.wire.MalformedDataException;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import io.capstan.kernel.program.ProgramRows;
import io.capstan.kernel.program.ShardProgram;
import io.capstan.redis.command.Call;
import io.capstan.redis.command.Command;
import io.capstan.redis.command.CommandTable;
import io.capstan.redis.command.Lookups;
import io.capstan.redis.resp.RedisError;
import io.capstan.redis.resp.Reply;
import io.capstan.redis.resp.RespWriter;
import io.capstan.redis.store.BudgetExceeded;
import io.capstan.redis.store.Database;
import io.capstan.redis.store.RowKeys;
import io.capstan.redis.store.Upkeep;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/// The program that holds one numbered database in one partition. The first byte of its arguments
/// says what it does.
///
/// Invariants
/// 1. Each [Unit] is atomic, and sees all units before it.
/// 2. A run that exceeds a budget changes nothing, and fails alike on every replica.
public final class DatabaseProgram implements ShardProgram {
    public static final int KIND = 64;

    static final int RUN = 1;
    private static final int UPKEEP = 2;
    private static final int EVICT = 3;
    static final int EVENTS = 4;
    static final int RUN_WITH_LIMITS = 6;

    /// Once a batch has used or returned so much, its other units must be sent again. So a unit has
    /// most of a program's budget, whichever units come before it.
    private static final int BATCH_STEPS = 16_384;

    private static final int BATCH_BYTES = 4 << 20;
    private static final int BATCH_REPLY_BYTES = 256 << 10;

    private final CommandTable allCommands = AllCommands.table();
    private final CommandTable commandsWithoutLimits =
            allCommands.without(Command.Flag.NEEDS_LIMITS);

    public static ProgramCall call(Bytes arguments) {
        return new ProgramCall(KIND, RowKeys.ALL, arguments);
    }

    /// The call that makes room in a memory table, given the rows that were used longest ago.
    public static ProgramCall evicting(List<Bytes> victims) {
        WireWriter out = new WireWriter().u8(EVICT);
        victims.forEach(out::bytes);
        return call(out.take());
    }

    @Override
    public Bytes run(Bytes arguments, ProgramRows rows) {
        WireReader in = new WireReader(arguments);
        int step = in.u8();
        if (step == RUN || step == RUN_WITH_LIMITS)
            return run(Batch.read(in, step == RUN_WITH_LIMITS), rows).encode();
        if (step == EVENTS)
            return Events.read(new Database(rows, Database.Mode.QUERY).events(), in.varint());
        Upkeep upkeep = new Upkeep(new Database(rows, Database.Mode.COMMAND));
        switch (step) {
            case UPKEEP -> upkeep.deadlinePassed();
            case RedisFlush.STEP -> upkeep.database().flush();
            case EVICT -> {
                List<Bytes> victims = new ArrayList<>();
                while (in.remaining() > 0) victims.add(in.bytes());
                upkeep.evict(victims);
            }
            default -> throw new MalformedDataException("there is no step " + step);
        }
        finish(upkeep);
        return Bytes.EMPTY;
    }

    @Override
    public boolean freesSpace(Bytes arguments) {
        return (arguments.at(0) != RUN && arguments.at(0) != RUN_WITH_LIMITS)
                || arguments.at(1) != 0;
    }

    @Override
    public boolean isLong(Bytes arguments) {
        return Batch.isLong(arguments);
    }

    @Override
    public int requests(Bytes arguments) {
        return Batch.requests(arguments);
    }

    private static void finish(Upkeep upkeep) {
        upkeep.finish(KIND, Bytes.wrap(new byte[] {UPKEEP}));
    }

    private Output run(Batch batch, ProgramRows rows) {
        Database database;
        try {
            database = new Database(rows, batch.mode());
        } catch (RedisError loading) {
            return new Output.Answered(
                    Collections.nCopies(batch.units().size(), Answer.Failed.of(loading.reply())),
                    0,
                    0);
        }
        database.describe(batch.database(), batch.roomBytes(), batch.limits());
        Upkeep upkeep = new Upkeep(database);
        List<Answer> answers = new ArrayList<>(batch.units().size());
        long replyBytes = 0;
        int batchSteps = batch.limits() == null ? BATCH_STEPS : batch.limits().steps() / 2;
        try {
            for (Unit unit : batch.units()) {
                Answer answer =
                        batch.limits() == null
                                ? run(unit, database, commandsWithoutLimits)
                                : resolveAndRun(unit, database);
                answers.add(answer);
                if (answer instanceof Answer.Replies(List<Bytes> replies))
                    replyBytes += bytesOf(replies);
                if (answer instanceof Answer.Tracked tracked)
                    replyBytes += bytesOf(tracked.replies()) + database.tracking().readBytes();
                if (replyBytes > BATCH_REPLY_BYTES || rows.hasUsed(batchSteps, BATCH_BYTES)) break;
            }
            if (database.mayWrite() && !upkeep.writeCommands()) return withoutRoom(batch, rows);
        } catch (Database.NeedsCommand _) {
            return new Output.NeedsCommand();
        } catch (BudgetExceeded exceeded) {
            rows.discardWrites();
            return new Output.Rejected(
                    Math.min(answers.size(), batch.units().size() - 1),
                    Answer.Failed.of(exceeded.reply()));
        }
        if (database.mayWrite()) finish(upkeep);
        Lookups lookups = database.attachment(Lookups.class, Lookups::new);
        return new Output.Answered(answers, lookups.hits(), lookups.misses());
    }

    /// Several units fail as over the program's budget, so that the gateway sends each alone.
    private static Output withoutRoom(Batch batch, ProgramRows rows) {
        if (batch.units().size() > 1) rows.requireOutputFits(Long.MAX_VALUE);
        rows.discardWrites();
        String error =
                "OOM one command may write at most "
                        + batch.roomBytes()
                        + " bytes to this memory table; write less at once, or raise its max_bytes";
        return new Output.Rejected(0, Answer.Failed.of(new Reply.Failure(error)));
    }

    private Answer resolveAndRun(Unit unit, Database database) {
        Unit resolved;
        try {
            resolved = unit.resolve(database);
        } catch (RedisError lost) {
            return Answer.Failed.of(lost.reply());
        }
        database.tracking().beginUnit(resolved.author());
        return resolved.hasAuthor()
                ? runTracked(resolved, database)
                : run(resolved, database, allCommands);
    }

    private Answer runTracked(Unit unit, Database database) {
        long before = database.events().position();
        Answer answer = run(unit, database, allCommands);
        if (!(answer instanceof Answer.Replies(List<Bytes> replies))) return answer;
        database.requireReplyFits(bytesOf(replies) + database.tracking().readBytes());
        return new Answer.Tracked(
                replies, before, database.events().position(), database.tracking().readKeys());
    }

    private static long bytesOf(List<Bytes> replies) {
        long bytes = 0;
        for (Bytes reply : replies) bytes += reply.length();
        return bytes;
    }

    private static Answer run(Unit unit, Database database, CommandTable commands) {
        for (Unit.Watch watch : unit.watches())
            if (!database.isUnchanged(watch.key(), watch.version())) return new Answer.Aborted();
        List<Bytes> replies = new ArrayList<>(unit.commands().size());
        long bytes = 0;
        for (List<Bytes> words : unit.commands()) {
            Command command = commands.findAny(words);
            Call call = new Call(database, commands, command, words, unit.isResp3(), unit.origin());
            long before = bytes;
            Bytes reply =
                    RespWriter.encode(
                            call.run(),
                            unit.isResp3(),
                            size -> database.requireReplyFits(before + size));
            Call.Wait wait = call.pendingWait();
            if (wait != null) return new Answer.Waits(wait, reply, database.events().position());
            replies.add(reply);
            bytes += reply.length();
        }
        return new Answer.Replies(replies);
    }
}
