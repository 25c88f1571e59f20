package io.capstan.redis.command;

import io.capstan.core.Bytes;
import io.capstan.redis.resp.Reply;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/// A command that the port knows.
///
/// @param name in lower case; a subcommand is written `xgroup|create`
/// @param arity the number of words with the name; if it is negative, the least number
public record Command(String name, int arity, Keys keys, Set<Flag> flags, Handler handler) {
    /// What the gateway must know of a command before it runs.
    public enum Flag {
        /// It goes through the log, and needs the grant `write`.
        WRITES,
        /// It adds little or nothing, so a full disk accepts it.
        FREES,
        /// Only running it shows whether it needs space.
        MAY_FREE,
        /// It came with cluster version 15. Calls without limits do not know it.
        NEEDS_LIMITS,
        /// It may [wait][Call#await].
        BLOCKS,
        /// It takes away what it has waited for, so one waiting client is woken at a time.
        CONSUMES,
        NOT_IN_SCRIPTS,
        /// The connection's session carries it out.
        LOCAL,
        /// Only gateways send it.
        INTERNAL
    }

    /// Carries a command out at the shard. It throws [RedisError] only before its first change.
    @FunctionalInterface
    public interface Handler {
        Reply run(Call call);
    }

    public static Command reads(String name, int arity, Keys keys, Handler handler) {
        return new Command(name, arity, keys, EnumSet.noneOf(Flag.class), handler);
    }

    public static Command writes(String name, int arity, Keys keys, Handler handler) {
        return reads(name, arity, keys, handler).with(Flag.WRITES);
    }

    /// A command that deletes, pops or trims.
    public static Command frees(String name, int arity, Keys keys, Handler handler) {
        return writes(name, arity, keys, handler).with(Flag.FREES);
    }

    public Command with(Flag... more) {
        Set<Flag> all = EnumSet.noneOf(Flag.class);
        all.addAll(flags);
        all.addAll(List.of(more));
        return new Command(name, arity, keys, all, handler);
    }

    /// Whether a full disk accepts it.
    public boolean freesSpace() {
        return !is(Flag.WRITES) || is(Flag.FREES);
    }

    /// A command that moves an element from its first key to its second waits only for the first.
    public List<Bytes> awaitedKeys(List<Bytes> words) {
        return (keys.equals(Keys.FIRST_TWO) ? Keys.FIRST : keys).in(words);
    }

    public boolean is(Flag flag) {
        return flags.contains(flag);
    }
}
