package io.capstan.redis.data.stream;

import io.capstan.redis.command.Call;
import io.capstan.redis.command.Command;
import io.capstan.redis.command.Keys;
import io.capstan.redis.resp.RedisError;
import io.capstan.redis.resp.Reply;
import io.capstan.redis.resp.Texts;
import java.util.List;
import java.util.Locale;

/// The subcommands of `XGROUP`.
final class GroupCommands {
    static final Keys KEY = Keys.range(2, 2, 1);

    private static final String HELP =
            """
            XGROUP <subcommand> [<arg> ...]. Subcommands are:
            CREATE <key> <group> <id|$> [MKSTREAM] [ENTRIESREAD <count>]
                Create a group that reads the entries after the id.
            CREATECONSUMER <key> <group> <consumer>
                Add a consumer to the group.
            DELCONSUMER <key> <group> <consumer>
                Remove a consumer with its pending entries.
            DESTROY <key> <group>
                Remove the group.
            SETID <key> <group> <id|$> [ENTRIESREAD <count>]
                Let the group read the entries after the id.
            HELP
                Print this help.
            """;

    private record Options(boolean mayCreate, long entriesRead) {}

    private GroupCommands() {}

    static List<Command> all() {
        return List.of(
                Command.writes("xgroup|create", -5, KEY, GroupCommands::create),
                Command.writes("xgroup|setid", -5, KEY, GroupCommands::setId),
                Command.frees("xgroup|destroy", 4, KEY, GroupCommands::destroy),
                Command.writes("xgroup|createconsumer", 5, KEY, GroupCommands::createConsumer),
                Command.frees("xgroup|delconsumer", 5, KEY, GroupCommands::deleteConsumer),
                Command.reads("xgroup|help", 2, Keys.NONE, _ -> help(HELP)));
    }

    static Reply help(String text) {
        return new Reply.Array(text.lines().<Reply>map(Reply.Status::new).toList());
    }

    static RedisError misused(Call call) {
        return RedisError.of(
                String.format(
                        Locale.ROOT,
                        "unknown subcommand or wrong number of arguments for '%s'. Try %s HELP.",
                        Texts.quoted(call.get(1)),
                        call.word(0).toUpperCase(Locale.ROOT)));
    }

    private static Options options(Call call, boolean isCreating) {
        boolean mayCreate = false;
        long entriesRead = StreamValue.UNKNOWN;
        for (int at = 5; at < call.size(); at++) {
            if (isCreating && call.word(at).equals("mkstream")) mayCreate = true;
            else if (call.word(at).equals("entriesread") && at + 1 < call.size())
                entriesRead = call.integer(++at);
            else throw misused(call);
            if (entriesRead < StreamValue.UNKNOWN)
                throw RedisError.of("value for ENTRIESREAD must be positive or -1");
        }
        return new Options(mayCreate, entriesRead);
    }

    private static StreamValue stream(Call call) {
        StreamValue stream = StreamValue.find(call.database(), call.get(2));
        if (stream != null) return stream;
        throw RedisError.of(
                "The XGROUP subcommand requires the key to exist. Note that for CREATE you may want"
                        + " to use the MKSTREAM option to create an empty stream automatically.");
    }

    private static Reply create(Call call) {
        Options options = options(call, true);
        boolean isNew = options.mayCreate && call.database().find(call.get(2)) == null;
        StreamValue stream =
                isNew ? StreamValue.create(call.database(), call.get(2)) : stream(call);
        if (call.size() > 8) throw misused(call);
        StreamId id = call.word(4).equals("$") ? stream.lastId : StreamId.parse(call.get(4));
        if (Group.find(stream, call.get(3)) != null)
            throw new RedisError("BUSYGROUP Consumer Group name already exists");
        if (isNew) stream.save();
        Group group = new Group(stream, call.get(3), stream.nextNumber());
        return position(group, id, options, "xgroup-create");
    }

    private static Reply setId(Call call) {
        Options options = options(call, false);
        Group group = Group.require(stream(call), call);
        if (call.size() > 7) throw misused(call);
        StreamId id =
                call.word(4).equals("$")
                        ? group.stream.lastId
                        : StreamId.parseBound(call.get(4), 0);
        return position(group, id, options, "xgroup-setid");
    }

    private static Reply position(Group group, StreamId id, Options options, String event) {
        group.lastId = id;
        group.entriesRead = options.entriesRead;
        group.write();
        group.stream.store();
        group.stream.announce(event);
        return Reply.OK;
    }

    /// It saves the stream, so that the group's blocked readers wake and fail.
    private static Reply destroy(Call call) {
        Group group = Group.find(stream(call), call.get(3));
        if (group == null) return Reply.of(0);
        group.destroy();
        group.stream.save();
        group.stream.announce("xgroup-destroy");
        return Reply.of(1);
    }

    private static Reply createConsumer(Call call) {
        Group group = Group.require(stream(call), call);
        if (group.member(call.get(4)) != null) return Reply.of(0);
        group.see(call.get(4), false);
        group.stream.store();
        return Reply.of(1);
    }

    private static Reply deleteConsumer(Call call) {
        Group group = Group.require(stream(call), call);
        Group.Member member = group.member(call.get(4));
        if (member == null) return Reply.of(0);
        long pending = group.remove(member);
        group.stream.store();
        group.stream.announce("xgroup-delconsumer");
        return Reply.of(pending);
    }
}
