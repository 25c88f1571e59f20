package io.capstan.kafka.store;

import io.capstan.client.Promise;
import io.capstan.client.Promise.Nothing;
import io.capstan.client.RequestFailure;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.Refusal;
import io.capstan.kafka.group.OffsetSteps;
import io.capstan.kafka.log.LogSteps;
import io.capstan.kafka.program.Code;
import io.capstan.kafka.program.Marker;
import io.capstan.kafka.program.Rejection;
import io.capstan.kafka.program.Step;
import io.capstan.kafka.transaction.Participant;
import io.capstan.kafka.transaction.TransactionSteps;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/// Carries the outcome of a transaction to its participants. Any node may do that, and several at
/// once, because a marker takes effect only once.
public record Transactions(Coordinators coordinators, Topics topics) {
    /// Runs a step. If the last transaction's markers are in its way, it writes them first.
    public <R> Promise<R> run(String id, Step<R> step) {
        return coordinators
                .run(id, step)
                .recover(
                        Rejection.class,
                        why -> {
                            if (why.code() != Code.CONCURRENT_TRANSACTIONS) throw why;
                            return finish(id).then(_ -> coordinators.run(id, step));
                        });
    }

    /// Writes the markers of a transaction that has an outcome. It fails only with a
    /// [RequestFailure].
    public Promise<Nothing> finish(String id) {
        return coordinators
                .run(id, new TransactionSteps.ReadEnding(id))
                .then(ending -> ending.isEmpty() ? Promise.done() : finish(id, ending.get()))
                .recover(
                        Rejection.class,
                        why ->
                                Promise.failed(
                                        new RequestFailure(
                                                new Refusal(
                                                        ErrorCode.NOT_READY,
                                                        "a participant takes no marker yet: "
                                                                + why.code()))));
    }

    private Promise<Nothing> finish(String id, TransactionSteps.Ending ending) {
        SortedMap<String, List<Integer>> partitions = new TreeMap<>();
        for (Participant each : ending.participants())
            if (!each.isGroup())
                partitions
                        .computeIfAbsent(each.name(), _ -> new ArrayList<>())
                        .add(each.partition());
        Marker marker = ending.marker();
        return Promise.all(
                        partitions.entrySet(),
                        topic -> mark(topic.getKey(), topic.getValue(), marker))
                .together(
                        Promise.all(
                                ending.participants().stream()
                                        .filter(Participant::isGroup)
                                        .toList(),
                                group ->
                                        Promise.until(() ->
                                                coordinators.run(
                                                        group.name(),
                                                        new OffsetSteps.MarkOffsets(
                                                                group.name(), marker)))))
                .then(_ -> coordinators.run(id, new TransactionSteps.Complete(id, marker)));
    }

    /// A partition needs no marker only if the latest definition says that it is gone.
    private Promise<Nothing> mark(String name, List<Integer> partitions, Marker marker) {
        return topics.withPartition(name, Collections.max(partitions))
                .then(topic -> mark(topic, partitions, marker))
                .recover(
                        Rejection.class,
                        _ ->
                                topics.findActive(name)
                                        .then(found ->
                                                found.isEmpty()
                                                        ? Promise.done()
                                                        : topics.latest(name, 0)
                                                                .then(topic ->
                                                                        mark(
                                                                                topic,
                                                                                partitions,
                                                                                marker))));
    }

    private Promise<Nothing> mark(Topic topic, List<Integer> partitions, Marker marker) {
        return Promise.all(
                        partitions.stream().filter(topic::has).toList(),
                        each ->
                                topics.run(
                                        topic,
                                        topic.place(each, Optional.empty()),
                                        new LogSteps.Mark(topic.incarnation(), marker)))
                .map(_ -> Nothing.NOTHING);
    }
}
