package io.capstan.redis.data.stream;

import io.capstan.redis.command.Call;
import io.capstan.redis.command.Command;
import io.capstan.redis.command.Keys;
import io.capstan.redis.resp.Reply;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/// The subcommands of `XINFO`.
final class InfoCommands {
    private static final long DEFAULT_COUNT = 10;

    private static final String HELP =
            """
            XINFO <subcommand> [<arg> ...]. Subcommands are:
            CONSUMERS <key> <group>
                Describe the consumers of the group.
            GROUPS <key>
                Describe the groups of the stream.
            STREAM <key> [FULL [COUNT <count>]]
                Describe the stream.
            HELP
                Print this help.
            """;

    /// Builds a map whose keys are names.
    private record Fields(List<Reply> items) {
        Fields() {
            this(new ArrayList<>());
        }

        Fields add(String name, Reply value) {
            items.add(Reply.of(name));
            items.add(value);
            return this;
        }

        Fields add(String name, long value) {
            return add(name, Reply.of(value));
        }

        Reply reply() {
            return new Reply.MapOf(items);
        }
    }

    private InfoCommands() {}

    static List<Command> all() {
        return List.of(
                Command.reads("xinfo|stream", -3, GroupCommands.KEY, InfoCommands::stream),
                Command.reads("xinfo|groups", 3, GroupCommands.KEY, InfoCommands::groups),
                Command.reads("xinfo|consumers", 4, GroupCommands.KEY, InfoCommands::consumers),
                Command.reads("xinfo|help", 2, Keys.NONE, _ -> GroupCommands.help(HELP)));
    }

    private static StreamValue find(Call call) {
        return StreamValue.require(call.database(), call.get(2));
    }

    private static <T> Reply each(List<T> things, Function<T, Reply> describe) {
        return new Reply.Array(things.stream().map(describe).toList());
    }

    /// There is no radix tree. Its figures are estimates of what Redis would have.
    private static Reply stream(Call call) {
        StreamValue stream = find(call);
        long length = stream.entries.size();
        long nodes = Math.ceilDiv(length, TrimOptions.STEP_ENTRIES);
        Fields fields =
                new Fields()
                        .add("length", length)
                        .add("radix-tree-keys", nodes)
                        .add("radix-tree-nodes", nodes + 1)
                        .add("last-generated-id", stream.lastId.reply())
                        .add("max-deleted-entry-id", stream.maxDeletedId.reply())
                        .add("entries-added", stream.entriesAdded)
                        .add("recorded-first-entry-id", stream.firstId().reply());
        if (call.size() == 3)
            return fields.add("groups", stream.groups.size())
                    .add(
                            "first-entry",
                            length == 0 ? Reply.NULL : stream.entry(stream.entries.first()))
                    .add(
                            "last-entry",
                            length == 0 ? Reply.NULL : stream.entry(stream.entries.last()))
                    .reply();
        long count = fullCount(call);
        return fields.add("entries", stream.entries(stream.entries.from(StreamId.MIN, count)))
                .add("groups", each(Group.all(stream), group -> inFull(group, count)))
                .reply();
    }

    private static long fullCount(Call call) {
        boolean hasCount = call.size() == 6 && call.word(4).equals("count");
        if (!call.word(3).equals("full") || (call.size() != 4 && !hasCount))
            throw GroupCommands.misused(call);
        long count = hasCount ? call.integer(5) : DEFAULT_COUNT;
        return count < 0 ? DEFAULT_COUNT : count == 0 ? Long.MAX_VALUE : count;
    }

    private static Fields withPosition(Fields fields, Group group) {
        return fields.add("last-delivered-id", group.lastId.reply())
                .add(
                        "entries-read",
                        group.entriesRead < 0 ? Reply.NULL : Reply.of(group.entriesRead))
                .add("lag", group.lag());
    }

    private static Reply inFull(Group group, long count) {
        return withPosition(new Fields().add("name", Reply.of(group.name)), group)
                .add("pel-count", group.pending.size())
                .add("pending", deliveries(group, group.pending, count, true))
                .add("consumers", each(group.members(), member -> inFull(group, member, count)))
                .reply();
    }

    private static Reply inFull(Group group, Group.Member member, long count) {
        return new Fields()
                .add("name", Reply.of(member.name()))
                .add("seen-time", member.seenMillis())
                .add("active-time", member.activeMillis())
                .add("pel-count", group.pendingOf(member).size())
                .add("pending", deliveries(group, group.pendingOf(member), count, false))
                .reply();
    }

    private static Reply deliveries(Group group, Section section, long count, boolean withOwner) {
        return each(
                section.from(StreamId.MIN, count),
                item -> {
                    Group.Delivery delivery = group.delivery(item);
                    Reply id = delivery.id().reply();
                    Reply time = Reply.of(delivery.atMillis());
                    return withOwner
                            ? Reply.array(
                                    id,
                                    Reply.of(delivery.consumer()),
                                    time,
                                    Reply.of(delivery.count()))
                            : Reply.array(id, time, Reply.of(delivery.count()));
                });
    }

    private static Reply groups(Call call) {
        return each(
                Group.all(find(call)),
                group -> {
                    Fields fields =
                            new Fields()
                                    .add("name", Reply.of(group.name))
                                    .add("consumers", group.consumers.size())
                                    .add("pending", group.pending.size());
                    return withPosition(fields, group).reply();
                });
    }

    private static Reply consumers(Call call) {
        Group group = Group.require(find(call), call);
        long now = call.database().nowMillis();
        return each(
                group.members(),
                member ->
                        new Fields()
                                .add("name", Reply.of(member.name()))
                                .add("pending", group.pendingOf(member).size())
                                .add("idle", Math.max(now - member.seenMillis(), 0))
                                .add(
                                        "inactive",
                                        member.activeMillis() < 0
                                                ? -1
                                                : Math.max(now - member.activeMillis(), 0))
                                .reply());
    }
}
