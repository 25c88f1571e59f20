package io.capstan.gatewaysim.kafka;

import io.capstan.gatewaysim.kafka.wire.Call;
import io.capstan.gatewaysim.kafka.wire.Event;
import io.capstan.gatewaysim.kafka.wire.Fetched;
import io.capstan.gatewaysim.kafka.wire.Session;
import io.capstan.sim.invariant.ViolationCollector;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// One instance of an application that consumes a partition, transforms and produces. A transaction
/// has an output for each of a few inputs, a record in a compacted topic, and the next offset. It
/// commits, aborts or stalls beyond its timeout. An instance that is [replaced][#replace] goes on
/// until it is fenced.
final class Processor {
    private static final int TIMEOUT_MILLIS = 4_000;
    private static final int FETCH_BYTES = 400;

    /// What a producer gets after its transaction's timeout, or from its successor.
    private static final List<Errors> FENCED =
            List.of(
                    Errors.PRODUCER_FENCED,
                    Errors.INVALID_PRODUCER_EPOCH,
                    Errors.INVALID_TXN_STATE);

    /// What all instances of one transactional id have in common.
    record Task(
            String id,
            Session.Protocol protocol,
            CommittedOffset input,
            List<PartitionLog> outputs,
            PartitionLog state) {}

    private final KafkaClients clients;
    private final Task task;
    private final int instance;
    private final Caller caller;
    private final Reader reader;
    private @Nullable Session session;
    private int transactions;
    private int repetitionsAtInit;
    private boolean isBusy;
    private boolean isReplaced;

    Processor(KafkaClients clients, Task task, int instance) {
        this.clients = clients;
        this.task = task;
        this.instance = instance;
        caller = new Caller(clients, name());
        reader = new Reader(clients, caller, true);
    }

    private String name() {
        return task.id + "#" + instance;
    }

    /// Both instances take a step.
    Processor replace() {
        step();
        isReplaced = true;
        var next = new Processor(clients, task, instance + 1);
        clients.after(clients.random.below(100), next::step);
        return next;
    }

    void step() {
        if (isBusy || isReplaced) return;
        isBusy = true;
        clients.openSteps++;
        if (session != null) consume(session);
        else
            call(
                    Session.init(task.protocol, task.id, TIMEOUT_MILLIS),
                    begun -> {
                        repetitionsAtInit = caller.repetitions();
                        consume(begun);
                    });
    }

    private void consume(Session current) {
        task.input.fetch(
                caller,
                from ->
                        reader.fetch(
                                task.input.log,
                                from,
                                FETCH_BYTES,
                                fetched -> produce(current, fetched)));
    }

    private void produce(Session current, Fetched inputs) {
        var transaction = new Transaction(clients, name() + "." + ++transactions);
        List<Event> results =
                inputs.events().values().stream()
                        .map(input -> Event.of(input.toString(), transaction.name))
                        .toList();
        List<Consumer<Runnable>> steps = new ArrayList<>();
        int half = results.size() / 2;
        steps.add(next ->
                write(
                        current,
                        transaction,
                        task.outputs.getFirst(),
                        results.subList(0, half),
                        next));
        steps.add(next ->
                write(
                        current,
                        transaction,
                        task.state,
                        List.of(Event.of(task.id, transaction.name)),
                        next));
        steps.add(next -> call(current.add(task.input.group), next));
        steps.add(next -> {
            task.input.sent(inputs.next());
            call(
                    current.commit(task.input.group, task.input.log.partition, inputs.next()),
                    _ -> next.run());
        });
        steps.add(next ->
                write(
                        current,
                        transaction,
                        task.outputs.getLast(),
                        results.subList(half, results.size()),
                        next));
        if (clients.random.chance(0.1))
            steps.add(
                    1 + clients.random.below(steps.size()),
                    next ->
                            clients.after(
                                    TIMEOUT_MILLIS + clients.random.between(-500, 500), next));
        KafkaClients.inTurn(steps, () -> end(current, transaction, inputs.next()));
    }

    private void write(
            Session current,
            Transaction transaction,
            PartitionLog log,
            List<Event> events,
            Runnable then) {
        if (events.isEmpty()) {
            then.run();
            return;
        }
        log.sent(events, Optional.of(transaction));
        call(
                current.add(log.partition),
                () ->
                        call(
                                current.produce(log.partition, clients.nowMillis(), events),
                                offset -> {
                                    log.acknowledged(events, offset);
                                    then.run();
                                }));
    }

    private void end(Session current, Transaction transaction, long nextOffset) {
        // It dies. Unless a later step begins another session, only the timeout ends the
        // transaction.
        if (clients.random.chance(0.08)) {
            finish(null);
            return;
        }
        boolean commits = clients.random.chance(0.75);
        if (commits) transaction.beginCommit();
        if (clients.random.chance(0.15))
            clients.after(clients.random.below(10), caller::disconnect);
        call(
                current.end(commits),
                next -> {
                    transaction.found(
                            commits, "EndTxn has " + (commits ? "committed" : "aborted") + " it");
                    if (commits) task.input.acknowledged(nextOffset);
                    if (commits)
                        clients.mark(
                                task.protocol == Session.Protocol.ONE_EPOCH
                                        ? KafkaPlan.Mark.COMMITTED_IN_VERSION_3
                                        : KafkaPlan.Mark.COMMITTED_IN_VERSION_5);
                    // Within one epoch, a delayed copy of a call would join or end the next
                    // transaction, as in Kafka 3.
                    boolean isAtRisk =
                            task.protocol == Session.Protocol.ONE_EPOCH
                                    && caller.repetitions() > repetitionsAtInit;
                    finish(isAtRisk ? null : next);
                });
    }

    private void call(Optional<Call<Boolean>> call, Runnable then) {
        call.ifPresentOrElse(present -> call(present, _ -> then.run()), then);
    }

    /// A refusal ends the step and the session.
    private <T> void call(Call<T> call, Consumer<T> then) {
        caller.insist(
                call,
                reply -> {
                    caller.expect(call, reply, FENCED);
                    if (reply.isOk()) then.accept(reply.value());
                    else {
                        clients.mark(
                                isReplaced
                                        ? KafkaPlan.Mark.PRODUCER_FENCED
                                        : KafkaPlan.Mark.TRANSACTION_TIMED_OUT);
                        finish(null);
                    }
                });
    }

    private void finish(@Nullable Session next) {
        session = next;
        isBusy = false;
        clients.openSteps--;
        if (isReplaced) caller.disconnect();
    }

    /// Law: each input before the committed offset has exactly one output, and no other has any
    /// (`isolation`). All logs must have been read to their ends.
    void checkOutputs(Runnable done) {
        task.input.fetch(
                caller,
                committed -> {
                    List<String> transformed =
                            task.outputs.stream()
                                    .flatMap(log -> log.committed().values().stream())
                                    .map(Event::key)
                                    .toList();
                    task.input
                            .log
                            .committed()
                            .forEach((offset, input) -> {
                                int count = Collections.frequency(transformed, input.toString());
                                clients.check(
                                        count == (offset < committed ? 1 : 0),
                                        ViolationCollector.ISOLATION,
                                        "the input %s at offset %s has %s outputs, and the committed offset is %s",
                                        input,
                                        offset,
                                        count,
                                        committed);
                            });
                    done.run();
                });
    }
}
