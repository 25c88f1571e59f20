package io.capstan.gatewaysim.dynamo;

import io.capstan.core.Bytes;
import io.capstan.core.random.Randomness;
import io.capstan.json.Json;
import io.capstan.recording.operation.ClientOperation;
import io.capstan.sim.invariant.ViolationCollector;
import io.capstan.sim.program.ListHistory;
import io.capstan.sim.simulation.ExternalWorkload;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Items with lists, which clients append to and read. Each list has the laws of [ListHistory].
/// Besides, a transaction is in all its lists or in none, and in all once it is acknowledged.
final class ListItems {
    private static final int LISTS = 5;
    private static final int MAX_ATTEMPTS_WITH_TOKEN = 3;

    /// One list, and the numbers of the transactions that have changed it for certain.
    private record ListItem(String request, ListHistory history, List<Long> committed) {}

    private final ExternalWorkload.Run run;
    private final DynamoClients clients;
    private final Randomness random;
    private final List<ListItem> lists = new ArrayList<>();
    private final SortedMap<Long, List<ListItem>> transactions = new TreeMap<>();

    ListItems(ExternalWorkload.Run run, DynamoClients clients, Randomness random) {
        this.run = run;
        this.clients = clients;
        this.random = random;
        for (int i = 0; i < LISTS; i++)
            lists.add(
                    new ListItem(
                            ItemRequests.item("list" + i / 2, i),
                            new ListHistory(run, Bytes.utf8("" + i)),
                            new ArrayList<>()));
    }

    /// The requests of a burst have the same `hot`, and so meet at one list.
    void write(int hot, long number, Consumer<Reply> then) {
        ListItem list = lists.get(hot % LISTS);
        if (random.chance(0.3)) {
            List<ListItem> both = withAnother(list);
            transactions.put(number, both);
            transact(both, number, 1, false, then);
        } else update(list, number, random.chance(0.4), then);
    }

    private List<ListItem> withAnother(ListItem list) {
        return List.of(
                list, lists.get((lists.indexOf(list) + 1 + random.below(LISTS - 1)) % LISTS));
    }

    private void update(ListItem list, long number, boolean isConditional, Consumer<Reply> then) {
        long length = list.history.knownLength();
        Reading read = beginRead(list);
        String update =
                ItemRequests.append(
                        list.request,
                        number,
                        isConditional ? OptionalLong.of(length) : OptionalLong.empty());
        clients.send(
                "UpdateItem",
                "{"
                        + update
                        + ",'ReturnValues':'ALL_NEW','ReturnValuesOnConditionCheckFailure':'ALL_OLD'}",
                reply -> {
                    if (reply.isDone()) {
                        List<Long> after = read.apply(reply.body().get("Attributes"));
                        require(
                                after.getLast() == number
                                        && (!isConditional || after.size() == length + 1),
                                "appending "
                                        + number
                                        + " to a list of "
                                        + length
                                        + " returned "
                                        + after);
                        list.history.appended(number, after.size() - 1, length);
                        if (isConditional) run.marks().accept(DynamoPlan.Mark.CONDITION_HELD);
                    } else if (!reply.isUnknown()) list.history.hadNoEffect(number);
                    if (reply.result() == ClientOperation.Result.MISMATCH) {
                        require(
                                read.apply(reply.body().get("Item")).size() != length,
                                "a condition failed on the length that it expected");
                        run.marks().accept(DynamoPlan.Mark.CONDITION_FAILED);
                    }
                    then.accept(reply);
                });
    }

    /// With its token a transaction is repeated, at times also after it has succeeded.
    private void transact(
            List<ListItem> both,
            long number,
            int attempt,
            boolean mayHaveCommitted,
            Consumer<Reply> then) {
        String updates =
                both.stream()
                        .map(list ->
                                "{'Update':{"
                                        + ItemRequests.append(
                                                list.request, number, OptionalLong.empty())
                                        + "}}")
                        .collect(Collectors.joining(","));
        clients.send(
                "TransactWriteItems",
                "{'ClientRequestToken':'t" + number + "','TransactItems':[" + updates + "]}",
                reply -> {
                    if (reply.isDone()) {
                        both.forEach(list -> list.committed.add(number));
                        run.marks()
                                .accept(
                                        mayHaveCommitted
                                                ? DynamoPlan.Mark.TOKEN_REPEATED
                                                : DynamoPlan.Mark.ITEMS_COMMITTED);
                    } else if (!reply.isUnknown() && !mayHaveCommitted)
                        both.forEach(list -> list.history.hadNoEffect(number));
                    if (attempt < MAX_ATTEMPTS_WITH_TOKEN
                            && (reply.isUnknown() || (reply.isDone() && random.chance(0.2))))
                        transact(both, number, attempt + 1, true, then);
                    else then.accept(reply);
                });
    }

    void read(int hot, Consumer<Reply> then) {
        ListItem list = lists.get(hot % LISTS);
        if (random.nextBoolean()) {
            readTogether(withAnother(list), then);
            return;
        }
        Reading read = beginRead(list);
        clients.send(
                "GetItem",
                "{" + list.request + ",'ConsistentRead':true}",
                reply -> {
                    if (reply.isDone()) read.apply(reply.body().get("Item"));
                    then.accept(reply);
                });
    }

    void readAll(Runnable then) {
        readTogether(
                lists,
                reply -> {
                    if (reply.isDone()) then.run();
                    else clients.later(() -> readAll(then));
                });
    }

    private void readTogether(List<ListItem> some, Consumer<Reply> then) {
        List<Reading> reads = some.stream().map(this::beginRead).toList();
        String gets =
                some.stream()
                        .map(list -> "{'Get':{" + list.request + "}}")
                        .collect(Collectors.joining(","));
        clients.send(
                "TransactGetItems",
                "{'TransactItems':[" + gets + "]}",
                reply -> {
                    List<List<Long>> found = new ArrayList<>();
                    for (Json response : Reply.elements(reply.body(), "Responses"))
                        found.add(reads.get(found.size()).apply(Reply.at(response, "Item")));
                    if (reply.isDone())
                        transactions.forEach((number, both) ->
                                require(
                                        both.stream()
                                                        .filter(some::contains)
                                                        .map(list ->
                                                                found.get(some.indexOf(list))
                                                                        .contains(number))
                                                        .distinct()
                                                        .count()
                                                < 2,
                                        "a transaction read "
                                                + found
                                                + ", with "
                                                + number
                                                + " in only one of its lists"));
                    then.accept(reply);
                });
    }

    /// The result checks the item that a request finds which begins now, and gives its list.
    private Reading beginRead(ListItem list) {
        long length = list.history.knownLength();
        List<Long> committed = List.copyOf(list.committed);
        return item -> {
            List<Long> numbers =
                    Reply.elements(item, "l", "L").stream()
                            .map(each -> Long.valueOf(Reply.text(each, "N")))
                            .toList();
            list.history.found(numbers, length);
            require(
                    numbers.containsAll(committed),
                    "a read found " + numbers + ", after transactions had added " + committed);
            require(
                    item == null || Reply.text(item, "n", "N").equals("" + numbers.size()),
                    "a read found " + Reply.print(item));
            return numbers;
        };
    }

    @FunctionalInterface
    private interface Reading {
        List<Long> apply(@Nullable Json item);
    }

    private void require(boolean holds, String otherwise) {
        if (!holds) run.violations().report(ViolationCollector.LINEARIZABILITY, otherwise);
    }
}
