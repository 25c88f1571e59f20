package io.capstan.kafka.session;

import io.capstan.client.Promise;
import io.capstan.client.Promise.Nothing;
import io.capstan.core.Bytes;
import io.capstan.core.access.Privilege;
import io.capstan.core.consistency.Consistency;
import io.capstan.kafka.program.Code;
import io.capstan.kafka.program.Producer;
import io.capstan.kafka.program.Slot;
import io.capstan.kafka.store.Coordinators;
import io.capstan.kafka.store.Failures;
import io.capstan.kafka.store.Transactions;
import io.capstan.kafka.transaction.Participant;
import io.capstan.kafka.transaction.TransactionSteps;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.message.AddOffsetsToTxnRequestData;
import org.apache.kafka.common.message.AddOffsetsToTxnResponseData;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData;
import org.apache.kafka.common.message.AddPartitionsToTxnResponseData;
import org.apache.kafka.common.message.AddPartitionsToTxnResponseData.AddPartitionsToTxnPartitionResult;
import org.apache.kafka.common.message.AddPartitionsToTxnResponseData.AddPartitionsToTxnTopicResult;
import org.apache.kafka.common.message.EndTxnRequestData;
import org.apache.kafka.common.message.EndTxnResponseData;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.InitProducerIdResponseData;

/// Serves `InitProducerId`, `AddPartitionsToTxn`, `AddOffsetsToTxn` and `EndTxn`.
record TransactionCalls(Client client, int version) {
    private static final int FIRST_INIT_THAT_SAYS_FENCED = 4;
    private static final int FIRST_OTHER_THAT_SAYS_FENCED = 2;
    private static final int FIRST_END_THAT_RAISES_EPOCH = 5;

    /// `EndTxn` waits so long for the markers, so that a consumer usually sees a transaction once
    /// it is committed.
    private static final Duration MARKER_WAIT = Duration.ofSeconds(2);

    /// Gives each participant the number of the open transaction, or 0 if it is not in that. With
    /// `enlists`, it is added.
    static Promise<List<Long>> confirm(
            Client client,
            String id,
            Producer producer,
            List<Participant> participants,
            boolean enlists) {
        client.requireTransactionalId(id);
        Transactions transactions = client.shared.transactions();
        return enlists
                ? transactions
                        .run(id, new TransactionSteps.Enlist(id, producer, participants))
                        .map(number -> Collections.nCopies(participants.size(), number))
                : transactions.run(id, new TransactionSteps.Verify(id, producer, participants));
    }

    private short numberOf(Code code, int firstThatSaysFenced) {
        return (code == Code.PRODUCER_FENCED && version < firstThatSaysFenced
                        ? Code.INVALID_PRODUCER_EPOCH
                        : code)
                .number();
    }

    Promise<InitProducerIdResponseData> initialize(InitProducerIdRequestData request) {
        var answer = new InitProducerIdResponseData();
        return client.coordinate(
                () ->
                        producerFor(request)
                                .map(producer ->
                                        answer.setProducerId(producer.id())
                                                .setProducerEpoch((short) producer.epoch())),
                code ->
                        answer.setErrorCode(numberOf(code, FIRST_INIT_THAT_SAYS_FENCED))
                                .setProducerEpoch((short) -1));
    }

    private Promise<Producer> producerFor(InitProducerIdRequestData request) {
        Code.INVALID_REQUEST.unless(
                (request.producerId() == -1) == (request.producerEpoch() == -1));
        Coordinators coordinators = client.shared.coordinators();
        String id = request.transactionalId();
        if (id == null) {
            Bytes anySlot =
                    Slot.prefixOf(
                            Math.floorMod(
                                    client.shared.node().loop().randomLong(), Slot.COORDINATORS));
            // An idempotent producer has no coordinator to look for, and retries only after this
            // error.
            return client.attempt(
                    () ->
                            coordinators.runAt(
                                    anySlot,
                                    Consistency.LINEARIZABLE,
                                    new TransactionSteps.NewProducer()),
                    Code.COORDINATOR_LOAD_IN_PROGRESS,
                    why -> {
                        throw why;
                    });
        }
        client.requireTransactionalId(id);
        Code.INVALID_TRANSACTION_TIMEOUT.unless(
                request.transactionTimeoutMs() > 0
                        && request.transactionTimeoutMs() <= Producer.MAX_TIMEOUT.toMillis());
        var step =
                new TransactionSteps.Initialize(
                        id,
                        request.transactionTimeoutMs(),
                        Optional.of(new Producer(request.producerId(), request.producerEpoch()))
                                .filter(asker -> asker.id() != -1));
        return coordinators
                .run(id, step)
                .then(first ->
                        first.isPresent()
                                ? Promise.of(first)
                                : client.shared
                                        .transactions()
                                        .finish(id)
                                        .then(_ -> coordinators.run(id, step)))
                .map(producer -> producer.orElseThrow(Code.CONCURRENT_TRANSACTIONS::rejection));
    }

    /// The partitions are added all or none.
    Promise<AddPartitionsToTxnResponseData> addPartitions(AddPartitionsToTxnRequestData request) {
        List<Participant> partitions =
                request.v3AndBelowTopics().stream()
                        .flatMap(topic ->
                                topic.partitions().stream()
                                        .map(index -> new Participant(topic.name(), index)))
                        .distinct()
                        .toList();
        var producer =
                new Producer(request.v3AndBelowProducerId(), request.v3AndBelowProducerEpoch());
        return Promise.all(partitions, this::check)
                .then(codes ->
                        codes.stream().allMatch(Code.NONE::equals)
                                ? client.coordinate(
                                                () ->
                                                        confirm(
                                                                        client,
                                                                        request
                                                                                .v3AndBelowTransactionalId(),
                                                                        producer,
                                                                        partitions,
                                                                        true)
                                                                .map(_ -> Code.NONE),
                                                code -> code)
                                        .map(code -> Collections.nCopies(codes.size(), code))
                                : Promise.of(
                                        codes.stream()
                                                .map(code ->
                                                        code == Code.NONE
                                                                ? Code.OPERATION_NOT_ATTEMPTED
                                                                : code)
                                                .toList()))
                .map(codes -> {
                    var answer = new AddPartitionsToTxnResponseData();
                    for (int i = 0; i < codes.size(); i++) {
                        String name = partitions.get(i).name();
                        if (answer.resultsByTopicV3AndBelow().find(name) == null)
                            answer.resultsByTopicV3AndBelow()
                                    .add(new AddPartitionsToTxnTopicResult().setName(name));
                        answer.resultsByTopicV3AndBelow()
                                .find(name)
                                .resultsByPartition()
                                .add(
                                        new AddPartitionsToTxnPartitionResult()
                                                .setPartitionIndex(partitions.get(i).partition())
                                                .setPartitionErrorCode(
                                                        numberOf(
                                                                codes.get(i),
                                                                FIRST_OTHER_THAT_SAYS_FENCED)));
                    }
                    return answer;
                });
    }

    private Promise<Code> check(Participant partition) {
        return client.coordinate(
                () -> {
                    client.requireOnTopic(Privilege.WRITE, partition.name());
                    return client.shared
                            .topics()
                            .withPartition(partition.name(), partition.partition())
                            .map(_ -> Code.NONE);
                },
                code -> code);
    }

    Promise<AddOffsetsToTxnResponseData> addGroup(AddOffsetsToTxnRequestData request) {
        return client.coordinate(
                        () -> {
                            client.requireGroup(request.groupId());
                            return confirm(
                                            client,
                                            request.transactionalId(),
                                            new Producer(
                                                    request.producerId(), request.producerEpoch()),
                                            List.of(Participant.group(request.groupId())),
                                            true)
                                    .map(_ -> Code.NONE);
                        },
                        code -> code)
                .map(code ->
                        new AddOffsetsToTxnResponseData()
                                .setErrorCode(numberOf(code, FIRST_OTHER_THAT_SAYS_FENCED)));
    }

    /// Once the outcome is stored, it holds. If markers fail, the sweeper writes them.
    Promise<EndTxnResponseData> end(EndTxnRequestData request) {
        var answer = new EndTxnResponseData();
        String id = request.transactionalId();
        Transactions transactions = client.shared.transactions();
        return client.coordinate(
                () -> {
                    client.requireTransactionalId(id);
                    return transactions
                            .run(
                                    id,
                                    new TransactionSteps.End(
                                            id,
                                            new Producer(
                                                    request.producerId(), request.producerEpoch()),
                                            request.committed(),
                                            version >= FIRST_END_THAT_RAISES_EPOCH))
                            .then(next -> {
                                Promise<Nothing> finished =
                                        Failures.orElse(
                                                () -> transactions.finish(id),
                                                Code.COORDINATOR_NOT_AVAILABLE,
                                                _ -> Nothing.NOTHING);
                                return client.await(
                                                MARKER_WAIT,
                                                wake -> {
                                                    finished.whenDone(_ -> wake.run());
                                                    return () -> {};
                                                })
                                        .map(_ ->
                                                answer.setProducerId(next.id())
                                                        .setProducerEpoch((short) next.epoch()));
                            });
                },
                code -> answer.setErrorCode(numberOf(code, FIRST_OTHER_THAT_SAYS_FENCED)));
    }
}
