package io.capstan.serving.cluster;

import io.capstan.client.Promise;
import io.capstan.client.RequestFailure;
import io.capstan.core.Bytes;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Query;
import io.capstan.core.request.Result;
import io.capstan.core.shard.KeyRange;
import io.capstan.core.wire.WireWriter;
import io.capstan.kernel.memory.MemoryAccount;
import io.capstan.kernel.memory.NodeMemory;
import io.capstan.kernel.program.OutputPart;
import java.util.function.Function;

/// Collects the output of a long call of a program, which comes in parts.
///
/// @param keys those of the call
/// @param send asks the replica that has run it
public record LongOutput(
        NodeMemory memory, KeyRange keys, Function<Query, Promise<Outcome.Done>> send) {
    /// The call's answer with its whole output. Only a query's is refused for lack of memory.
    public Promise<Outcome.Done> complete(Outcome.Done done, boolean isCommand) {
        return done.result() instanceof Result.ProgramOutput(Bytes first)
                ? collect(OutputPart.decode(first), isCommand)
                        .map(whole -> done.withResult(new Result.ProgramOutput(whole)))
                : Promise.of(done);
    }

    private Promise<Bytes> collect(OutputPart first, boolean isCommand) {
        int total = first.totalBytes();
        if (first.content().length() == total) return Promise.of(first.content());
        MemoryAccount account = memory.openAccount();
        if (isCommand) account.take(total);
        Promise<Bytes> whole =
                account.heldBytes() > 0 || account.tryTake(total)
                        ? Promise.from(() -> fetchRest(first))
                        : Promise.failed(new RequestFailure(Cluster.NO_MEMORY));
        return whole.always(() -> {
            account.close();
            fetch(first, total).whenDone(_ -> {}, _ -> {});
        });
    }

    private Promise<Bytes> fetchRest(OutputPart first) {
        WireWriter whole = new WireWriter(first.totalBytes()).raw(first.content());
        return Promise.until(() ->
                        fetch(first, whole.size())
                                .map(part -> {
                                    if (part.isEmpty()) throw lostReply();
                                    return whole.raw(OutputPart.decode(part).content()).size()
                                            == first.totalBytes();
                                }))
                .map(_ -> whole.take())
                .recover(RequestFailure.class, _ -> Promise.failed(lostReply()));
    }

    private Promise<Bytes> fetch(OutputPart first, int offset) {
        return send.apply(new Query.Program(new OutputPart.Wanted(first.id(), offset).call(keys)))
                .map(done ->
                        done.result() instanceof Result.ProgramOutput(Bytes part)
                                ? part
                                : Bytes.EMPTY);
    }

    private static RequestFailure lostReply() {
        return new RequestFailure(new Outcome.Unknown("a part of its long reply was lost"));
    }
}
