package io.capstan.redis.data;

import io.capstan.core.policy.MemoryOptions;
import io.capstan.redis.command.Call;
import io.capstan.redis.command.Command;
import io.capstan.redis.command.Keys;
import io.capstan.redis.resp.Numbers;
import io.capstan.redis.resp.RedisError;
import io.capstan.redis.resp.Reply;
import io.capstan.redis.store.Item;
import io.capstan.redis.store.Members;
import io.capstan.redis.store.Type;
import io.capstan.redis.store.Value;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;

/// `OBJECT`. Tools ask for a value's encoding, so it gets the name that Redis with its default
/// settings gives a new value with the same contents. The name says nothing about the rows.
public final class ObjectCommands {
    private static final int MAX_EMBEDDED_BYTES = 44;
    private static final int MAX_PACKED_LIST_BYTES = 8 << 10;
    private static final int MAX_PACKED_MEMBER_BYTES = 64;
    private static final int MAX_PACKED_SORTED_SET = 128;

    private static final int DEFAULT_SAMPLES = 16;

    private static final Keys SECOND = Keys.range(2, 2, 1);

    private static final String HELP =
            """
            OBJECT <subcommand> [<arg> ...]. Subcommands are:
            ENCODING <key>
                Return the name of the encoding that Redis would use for the value.
            REFCOUNT <key>
                Return 1, because keys share no values.
            HELP
                Print this help.
            """;

    private ObjectCommands() {}

    public static List<Command> all() {
        return List.of(
                describing("object|encoding", value -> Reply.of(encoding(value))),
                Command.reads("memory|usage", -3, SECOND, ObjectCommands::usage)
                        .with(Command.Flag.NEEDS_LIMITS),
                describing("object|refcount", _ -> Reply.of(1)),
                describing("object|freq", ObjectCommands::refuseUsage),
                describing("object|idletime", ObjectCommands::refuseUsage),
                Command.reads(
                        "object|help",
                        2,
                        Keys.NONE,
                        _ -> new Reply.Array(HELP.lines().<Reply>map(Reply.Status::new).toList())));
    }

    private static Command describing(String name, Function<Value, Reply> description) {
        return Command.reads(
                name,
                3,
                SECOND,
                call -> {
                    Value value = call.database().find(call.get(2));
                    return value == null ? Reply.NULL : description.apply(value);
                });
    }

    /// `MEMORY USAGE` estimates a value's rows from evenly spread items.
    private static Reply usage(Call call) {
        if (call.size() > 3
                && (call.size() != 5 || !call.word(3).equals("samples") || call.integer(4) < 0))
            throw RedisError.syntax();
        Value value = call.database().find(call.get(2));
        if (value == null) return Reply.NULL;
        long size = value.tree().size();
        long wanted = call.size() > 3 ? call.integer(4) : DEFAULT_SAMPLES;
        long samples = wanted == 0 ? size : Math.min(wanted, size);
        long bytes = 0;
        for (long i = 0; i < samples; i++) bytes += value.tree().at(i * size / samples).bytes();
        return Reply.of(
                MemoryOptions.ROW_OVERHEAD
                        + bytes * size / Math.max(1, samples)
                        + value.key().length()
                        + value.header().length());
    }

    private static Reply refuseUsage(Value value) {
        throw RedisError.of(
                "the uses of a key are not recorded, because each read would then be a replicated write");
    }

    private static String encoding(Value value) {
        return switch (value.type()) {
            case STRING -> ofString(value);
            case LIST ->
                    MemberScan.hasAtMost(value.tree(), MAX_PACKED_LIST_BYTES)
                            ? "listpack"
                            : "quicklist";
            case HASH -> isPacked(value, NumberedMembers.SMALL_HASH) ? "listpack" : "hashtable";
            case SET -> ofSet(value);
            case ZSET -> isPacked(value, 2 * MAX_PACKED_SORTED_SET) ? "listpack" : "skiplist";
            case STREAM, NONE -> value.type().word();
        };
    }

    private static String ofString(Value value) {
        if (!value.tree().isEmpty() || value.header().length() > MAX_EMBEDDED_BYTES) return "raw";
        return Numbers.integer(value.header()).isPresent() ? "int" : "embstr";
    }

    private static String ofSet(Value value) {
        if (allMatch(
                value,
                NumberedMembers.SMALL_INTEGER_SET,
                member -> Numbers.integer(member.key()).isPresent())) return "intset";
        return isPacked(value, NumberedMembers.SMALL_SET) ? "listpack" : "hashtable";
    }

    private static boolean isPacked(Value value, int maxItems) {
        return allMatch(
                value,
                maxItems,
                member ->
                        member.key().length() <= MAX_PACKED_MEMBER_BYTES
                                && (value.type() != Type.HASH
                                        || NumberedMembers.contentOf(member.value()).length()
                                                <= MAX_PACKED_MEMBER_BYTES));
    }

    private static boolean allMatch(Value value, int maxItems, Predicate<Item> rule) {
        boolean[] holds = {value.tree().size() <= maxItems};
        if (holds[0]) new Members(value.tree()).forEach(member -> holds[0] = rule.test(member));
        return holds[0];
    }
}
