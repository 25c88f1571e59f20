package io.capstan.redis.data.stream;

import io.capstan.core.Bytes;
import io.capstan.redis.command.Call;
import io.capstan.redis.command.Command;
import io.capstan.redis.command.Keys;
import io.capstan.redis.resp.Numbers;
import io.capstan.redis.resp.RedisError;
import io.capstan.redis.resp.Reply;
import io.capstan.redis.resp.Texts;
import io.capstan.redis.store.Item;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/// The commands on the entries that a group has delivered and nobody has acknowledged.
final class PendingCommands {
    /// `XAUTOCLAIM` looks at so many pending entries for each that it may claim.
    private static final int ATTEMPTS_PER_CLAIM = 10;

    private static final long DEFAULT_CLAIMS = 100;
    private static final long MAX_CLAIMS = Long.MAX_VALUE / 16;

    private PendingCommands() {}

    static List<Command> all() {
        return List.of(
                Command.frees("xack", -4, Keys.FIRST, PendingCommands::acknowledge),
                Command.reads("xpending", -3, Keys.FIRST, PendingCommands::pending),
                Command.frees("xclaim", -6, Keys.FIRST, PendingCommands::claim),
                Command.frees("xautoclaim", -6, Keys.FIRST, PendingCommands::claimIdle));
    }

    private static Group group(Call call) {
        return Group.require(call.database(), call.get(1), call.get(2), "");
    }

    private static Reply acknowledge(Call call) {
        Group group = Group.find(StreamValue.find(call.database(), call.get(1)), call.get(2));
        if (group == null) return Reply.of(0);
        long count = 0;
        for (StreamId id : call.from(3).stream().map(StreamId::parse).toList())
            if (group.acknowledge(id)) count++;
        if (count > 0) group.stream.store();
        return Reply.of(count);
    }

    private static Reply pending(Call call) {
        if (call.size() == 3) return summary(group(call));
        if (call.size() < 6 || call.size() > 9) throw RedisError.syntax();
        int at = call.word(3).equals("idle") ? 5 : 3;
        long minIdleMillis = at == 5 ? call.integer(4) : 0;
        long count = call.integer(at + 2);
        StreamId first = StreamId.parseStart(call.get(at));
        StreamId last = StreamId.parseEnd(call.get(at + 1));
        Group group = group(call);
        Section section = group.pending;
        if (at + 3 < call.size()) {
            Group.Member member = group.member(call.get(at + 3));
            if (member == null) return Reply.array();
            section = group.pendingOf(member);
        }
        List<Reply> rows = new ArrayList<>();
        section.scan(
                first,
                last,
                false,
                item -> {
                    if (rows.size() >= count) return false;
                    Group.Delivery delivery = group.delivery(item);
                    long idleMillis = group.idleMillis(delivery);
                    if (idleMillis >= minIdleMillis)
                        rows.add(
                                Reply.array(
                                        delivery.id().reply(),
                                        Reply.of(delivery.consumer()),
                                        Reply.of(idleMillis),
                                        Reply.of(delivery.count())));
                    return true;
                });
        return new Reply.Array(rows);
    }

    private static Reply summary(Group group) {
        long size = group.pending.size();
        if (size == 0) return Reply.array(Reply.of(0), Reply.NULL, Reply.NULL, Reply.NULL_ARRAY);
        List<Reply> consumers = new ArrayList<>();
        for (Group.Member member : group.members()) {
            long count = group.pendingOf(member).size();
            if (count > 0)
                consumers.add(Reply.array(Reply.of(member.name()), Reply.of(Numbers.print(count))));
        }
        return Reply.array(
                Reply.of(size),
                StreamId.of(group.pending.first()).reply(),
                StreamId.of(group.pending.last()).reply(),
                new Reply.Array(consumers));
    }

    private static long operand(Call call, int at, String what) {
        String command = call.name().toUpperCase(Locale.ROOT);
        return call.integer(at, Long.MIN_VALUE, "Invalid " + what + " argument for " + command);
    }

    private static Reply claim(Call call) {
        Group group = group(call);
        Claim claim = new Claim(group, call.get(3), operand(call, 4, "min-idle-time"));
        List<StreamId> ids = leadingIds(call.from(5));
        long now = call.database().nowMillis();
        boolean isForced = false;
        StreamId lastId = StreamId.MIN;
        for (int at = 5 + ids.size(); at < call.size(); at++) {
            String option = call.word(at);
            boolean hasOperand = at + 1 < call.size();
            if (option.equals("force")) isForced = true;
            else if (option.equals("justid")) claim.wantsOnlyIds = true;
            else if (hasOperand && option.equals("idle"))
                claim.atMillis = now - operand(call, ++at, "IDLE option");
            else if (hasOperand && option.equals("time"))
                claim.atMillis = operand(call, ++at, "TIME option");
            else if (hasOperand && option.equals("retrycount"))
                claim.count = operand(call, ++at, "RETRYCOUNT option");
            else if (hasOperand && option.equals("lastid")) lastId = StreamId.parse(call.get(++at));
            else
                throw RedisError.of(
                        "Unrecognized XCLAIM option '" + Texts.quoted(call.get(at)) + "'");
        }
        if (claim.atMillis < 0 || claim.atMillis > now) claim.atMillis = now;
        if (lastId.isAfter(group.lastId)) {
            group.lastId = lastId;
            group.write();
        }
        claim.begin();
        for (StreamId id : ids) claim.attempt(id, isForced);
        return claim.finish();
    }

    private static List<StreamId> leadingIds(List<Bytes> words) {
        List<StreamId> ids = new ArrayList<>();
        for (Bytes word : words) {
            try {
                ids.add(StreamId.parse(word));
            } catch (RedisError _) {
                break;
            }
        }
        return ids;
    }

    private static Reply claimIdle(Call call) {
        long minIdleMillis = operand(call, 4, "min-idle-time");
        StreamId start = StreamId.parseStart(call.get(5));
        long count = DEFAULT_CLAIMS;
        boolean wantsOnlyIds = false;
        for (int at = 6; at < call.size(); at++) {
            if (call.word(at).equals("justid")) wantsOnlyIds = true;
            else if (call.word(at).equals("count"))
                count = call.integer(++at, 1, "COUNT must be > 0");
            else throw RedisError.syntax();
            if (count > MAX_CLAIMS) throw RedisError.of("COUNT must be > 0");
        }
        Group group = group(call);
        Claim claim = new Claim(group, call.get(3), minIdleMillis);
        claim.wantsOnlyIds = wantsOnlyIds;
        claim.begin();
        List<Item> next = group.pending.from(start, 1);
        for (long attempts = count * ATTEMPTS_PER_CLAIM;
                attempts > 0 && claim.handled() < count && !next.isEmpty();
                attempts--) {
            StreamId id = StreamId.of(next.getFirst());
            claim.attempt(id, false);
            next = group.pending.after(id, 1);
        }
        StreamId cursor = next.isEmpty() ? StreamId.MIN : StreamId.of(next.getFirst());
        return Reply.array(cursor.reply(), claim.finish(), new Reply.Array(claim.deleted));
    }
}
