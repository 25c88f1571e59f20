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
import io.capstan.serving.cluster.Cluster;
import java.util.ArrayList;
import java.util.List;

/// Sends the short steps that arrive in one turn of the loop as one [Batch]. They then share the
/// way to the leader, the entry of the log, and the state's row. No step waits for another.
final class Batcher {
    /// A longer request goes alone.
    static final int MAX_REQUEST_BYTES = 16 << 10;

    /// A batch is sent as soon as it reaches either.
    private static final int MAX_STEPS = 128;

    private static final int MAX_BYTES = 256 << 10;

    private record Waiting(Step step, Bytes request, Promise<Answer> answer) {}

    private final Keyspace keyspace;
    private final Step kind;
    private List<Waiting> waiting = new ArrayList<>();
    private int bytes;

    Batcher(Keyspace keyspace, Step kind) {
        this.keyspace = keyspace;
        this.kind = kind;
    }

    Promise<Answer> add(Step step, Bytes request) {
        Promise<Answer> answer = new Promise<>();
        if (waiting.isEmpty()) keyspace.node().loop().execute(this::send);
        waiting.add(new Waiting(step, request, answer));
        bytes += request.length();
        if (waiting.size() == MAX_STEPS || bytes >= MAX_BYTES) send();
        return answer;
    }

    private void send() {
        List<Waiting> steps = waiting;
        ProtobufWriter batch = new ProtobufWriter(steps.size() < 2 ? 0 : bytes + 8 * steps.size());
        waiting = new ArrayList<>();
        bytes = 0;
        if (steps.size() < 2) {
            steps.forEach(this::sendAlone);
            return;
        }
        for (Waiting each : steps) batch.delimited(1, each.step.arguments(each.request));
        keyspace.run(cluster(), kind, batch.bytes()).whenDone(answer -> answered(steps, answer));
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
