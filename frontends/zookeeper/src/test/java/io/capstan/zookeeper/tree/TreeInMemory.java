package io.capstan.zookeeper.tree;

import io.capstan.core.Bytes;
import io.capstan.core.request.ProgramCall;
import io.capstan.core.wire.WireReader;
import io.capstan.kernel.program.RowsInMemory;
import io.capstan.kernel.program.ShardPrograms;
import io.capstan.zookeeper.call.Acl;
import io.capstan.zookeeper.call.Answer;
import io.capstan.zookeeper.call.Batch;
import io.capstan.zookeeper.call.Caller;
import io.capstan.zookeeper.call.Identity;
import io.capstan.zookeeper.call.Step;
import io.capstan.zookeeper.call.StepResult;
import java.util.List;

/// The tree's programs on rows in memory, with one open session.
final class TreeInMemory {
    static final Caller CALLER = new Caller(7, 0, List.of(new Identity("ip", "10.0.0.1")), false);
    static final int LIFE_MILLIS = 5_000;

    final RowsInMemory rows =
            new RowsInMemory(TreeProgram.register(ShardPrograms.BUILT_IN), 1_000_000);

    TreeInMemory() {
        run(
                Caller.INTERNAL,
                new Step.Connect(
                        CALLER.session(),
                        Bytes.utf8("digest"),
                        Bytes.utf8("ann"),
                        LIFE_MILLIS,
                        true));
    }

    static Step creation(String path, Step.Life life) {
        return new Step.Create(
                path, null, Acl.OPEN, life, life == Step.Life.TTL ? 1_000 : 0, path.endsWith("-"));
    }

    static ProgramCall call(Caller caller, Step... steps) {
        return new Batch(
                        Batch.Mode.WRITE,
                        List.of(new Batch.Submission(caller, List.of(List.of(steps)))))
                .call();
    }

    Answer run(Caller caller, Step... steps) {
        return Answer.readAll(new WireReader(rows.command(call(caller, steps)))).getFirst();
    }

    Answer query(Step step) {
        var batch =
                new Batch(Batch.Mode.QUERY, List.of(Batch.Submission.of(Caller.INTERNAL, step)));
        return Answer.readAll(new WireReader(rows.query(batch.call()))).getFirst();
    }

    StepResult stat(String path) {
        return run(Caller.INTERNAL, new Step.Read(Step.Part.STAT, path)).results().getFirst();
    }
}
