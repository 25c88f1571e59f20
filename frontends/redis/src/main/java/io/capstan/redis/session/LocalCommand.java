package io.capstan.redis.session;

import io.capstan.client.Promise;
import io.capstan.core.Bytes;
import io.capstan.redis.command.Command;
import io.capstan.redis.command.Keys;
import io.capstan.redis.command.Words;
import io.capstan.redis.resp.RedisError;
import io.capstan.redis.resp.Reply;
import java.util.List;
import java.util.function.BiFunction;

/// A command that a session carries out.
///
/// @param action gives the encoded reply, or fails with a [RedisError]
record LocalCommand(Command signature, BiFunction<Client, Words, Promise<Bytes>> action) {
    static LocalCommand of(String name, int arity, BiFunction<Client, Words, Reply> action) {
        return waiting(name, arity, (client, words) -> Promise.of(action.apply(client, words)));
    }

    static LocalCommand waiting(
            String name, int arity, BiFunction<Client, Words, Promise<Reply>> action) {
        return encoding(
                name, arity, (client, words) -> action.apply(client, words).map(client::encode));
    }

    static LocalCommand encoding(
            String name, int arity, BiFunction<Client, Words, Promise<Bytes>> action) {
        return new LocalCommand(signature(name, arity), action);
    }

    static Command signature(String name, int arity) {
        Command.Handler never =
                _ -> {
                    throw RedisError.of(name + " needs a connection");
                };
        return Command.reads(name, arity, Keys.NONE, never).with(Command.Flag.LOCAL);
    }

    /// An error is a reply.
    Promise<Bytes> run(Client client, List<Bytes> words) {
        return Promise.from(() -> action.apply(client, new Words(words)))
                .recover(RedisError.class, error -> Promise.of(client.encode(error.reply())));
    }
}
