package io.capstan.redis.session;

import io.capstan.core.Bytes;
import io.capstan.redis.cluster.DatabaseLink;
import io.capstan.redis.cluster.Errors;
import io.capstan.redis.command.Command;
import io.capstan.redis.command.Words;
import io.capstan.redis.resp.Numbers;
import io.capstan.redis.resp.RedisError;
import io.capstan.redis.resp.Reply;
import io.capstan.redis.resp.ReplyReader;
import io.capstan.redis.resp.Texts;
import io.capstan.redis.store.Database;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// Puts back what a blocking pop has taken for a client that has left meanwhile. A failover can
/// outlast a worker's patience, and its job would otherwise be lost.
final class UnsentPop {
    private static final Duration RETRY_DELAY = Duration.ofMillis(250);

    private final Client client;
    private final DatabaseLink database;
    private final List<Bytes> push;

    private UnsentPop(Client client, DatabaseLink database, List<Bytes> push) {
        this.client = client;
        this.database = database;
        this.push = push;
    }

    /// False if the reply holds nothing that has left the database.
    static boolean putBack(
            Client client, DatabaseLink database, Command command, List<Bytes> words, Bytes reply) {

        List<String> inverse =
                switch (command.name()) {
                    case "blpop" -> List.of("lpush");
                    case "brpop" -> List.of("rpush");
                    case "blmpop" ->
                            List.of(
                                    reply.at(0) == '*' && side(words).equals("left")
                                            ? "lpush"
                                            : "rpush");
                    case "bzpopmin", "bzpopmax", "bzmpop" -> List.of("zadd", "nx");
                    default -> List.of();
                };
        if (inverse.isEmpty()) return false;
        Reply decoded = ReplyReader.decode(reply);
        if (decoded instanceof Reply.Failure(String why) && Errors.has(reply, Errors.UNKNOWN))
            client.shared
                    .node
                    .loop()
                    .warn(
                            lossOf(
                                    command.keys().in(words).stream()
                                            .findFirst()
                                            .orElse(Bytes.EMPTY),
                                    database,
                                    why));
        if (!(decoded instanceof Reply.Array popped)) return false;
        List<Bytes> strings = new ArrayList<>();
        flatten(popped, strings);
        // Reversed, the elements get their old order, and each score comes before its member.
        List<Bytes> again = new ArrayList<>(inverse.stream().map(Texts::bytes).toList());
        again.add(1, strings.getFirst());
        again.addAll(strings.subList(1, strings.size()).reversed());
        UnsentPop pop = new UnsentPop(client, database, again);
        client.shared.unsentPops.add(pop);
        if (client.shared.isStopping) pop.warnOfStop();
        pop.send();
        return true;
    }

    private static String side(List<Bytes> words) {
        Words given = new Words(words);
        return given.word(3 + (int) given.integer(2));
    }

    private static void flatten(Reply reply, List<Bytes> strings) {
        if (reply instanceof Reply.Array(List<Reply> items))
            for (Reply item : items) flatten(item, strings);
        else if (reply instanceof Reply.Bulk(Bytes value)) strings.add(value);
        else if (reply instanceof Reply.Decimal(double score))
            strings.add(Texts.bytes(Numbers.print(score)));
    }

    /// Tries again for as long as a refusal can pass. After an unknown outcome it does not, since
    /// that could double the job.
    private void send() {
        database.submitter()
                .call(client.user(), Database.Mode.COMMAND, push)
                .whenDone(
                        _ -> client.shared.unsentPops.remove(this),
                        RedisError.class,
                        this::refused);
    }

    private void refused(RedisError error) {
        if (Errors.isPassing(client.encode(error.reply()))) {
            var _ = client.shared.node.loop().schedule(RETRY_DELAY, this::send);
            return;
        }
        client.shared.unsentPops.remove(this);
        warn("putting it back gave " + error.reply().text());
    }

    void warnOfStop() {
        warn("the node stops while it puts it back");
    }

    private void warn(String why) {
        client.shared.node.loop().warn(lossOf(push.get(1), database, why));
    }

    private static String lossOf(Bytes key, DatabaseLink database, String why) {
        return "a job that was popped from '"
                + Texts.quoted(key)
                + "' in "
                + database.table().name()
                + " for a client that has left may be lost: "
                + why;
    }
}
