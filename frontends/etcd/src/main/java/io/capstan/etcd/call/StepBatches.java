package io.capstan.etcd.call;

import io.capstan.client.Promise;
import io.capstan.core.Bytes;
import io.capstan.etcd.keyspace.Answer;
import io.capstan.etcd.keyspace.Batch;
import io.capstan.etcd.keyspace.Step;
import io.capstan.etcd.message.EtcdError;
import io.capstan.etcd.message.Protobuf;
import io.capstan.etcd.message.ProtobufWriter;
import io.capstan.serving.access.Users;
import io.capstan.serving.cluster.Batcher;
import io.capstan.serving.cluster.Cluster;
import java.util.List;

/// Sends the short steps that arrive in one turn of the loop as one [Batch]. They then share the
/// way to the leader, the entry of the log, and the state's row. No step waits for another.
final class StepBatches {
    /// A longer request goes alone.
    static final int MAX_REQUEST_BYTES = 16 << 10;

    private static final Batcher.Size MAX_SIZE = new Batcher.Size(128, 128, 256 << 10);

    private enum Lane {
        READS,
        WRITES,
        /// Admission lets a batch of them pass only if it has nothing else.
        RENEWALS
    }

    private record Waiting(Step step, Bytes request, Promise<Answer> answer) {}

    private final Keyspace keyspace;
    private final Batcher<Lane, Waiting> batcher;

    StepBatches(Keyspace keyspace) {
        this.keyspace = keyspace;
        batcher = new Batcher<>(keyspace.node().loop(), _ -> MAX_SIZE, this::send);
    }

    Promise<Answer> add(Step step, Bytes request) {
        var waiting = new Waiting(step, request, new Promise<>());
        Lane lane = step == Step.RENEW ? Lane.RENEWALS : step.writes() ? Lane.WRITES : Lane.READS;
        batcher.add(lane, waiting, 1, request.length());
        return waiting.answer;
    }

    private void send(Lane lane, List<Waiting> steps) {
        if (steps.size() < 2) {
            steps.forEach(this::sendAlone);
            return;
        }
        int bytes = 0;
        for (Waiting each : steps) bytes += each.request.length();
        ProtobufWriter batch = new ProtobufWriter(bytes + 8 * steps.size());
        for (Waiting each : steps) batch.delimited(1, each.step.arguments(each.request));
        keyspace.run(cluster(), lane == Lane.READS ? Step.READING_BATCH : Step.BATCH, batch.bytes())
                .whenDone(answer -> answered(steps, answer));
    }

    private void answered(List<Waiting> steps, Answer answer) {
        if (answer.isDone()) {
            List<Bytes> answers = answer.as(Batch.class).parts();
            for (int i = 0; i < steps.size(); i++)
                steps.get(i).answer.complete(Protobuf.decode(Answer.class, answers.get(i)));
        } else if (answer.status().is(EtcdError.TRANSACTION_TOO_LARGE)
                || answer.status().is(EtcdError.NO_SPACE)) {
            steps.forEach(this::sendAlone);
        } else {
            for (Waiting each : steps) each.answer.complete(answer);
        }
    }

    private void sendAlone(Waiting one) {
        keyspace.run(cluster(), one.step, one.request).whenDone(one.answer::complete);
    }

    private Cluster cluster() {
        return keyspace.node().cluster(Users.ANYONE);
    }
}
