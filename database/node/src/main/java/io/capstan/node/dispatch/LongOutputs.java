package io.capstan.node.dispatch;

import io.capstan.core.Bytes;
import io.capstan.core.id.ShardId;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.ProgramCall;
import io.capstan.core.request.Query;
import io.capstan.core.request.Refusal;
import io.capstan.core.request.Request;
import io.capstan.core.request.Result;
import io.capstan.core.shard.KeyRange;
import io.capstan.core.wire.WireWriter;
import io.capstan.kernel.memory.NodeMemory;
import io.capstan.kernel.program.OutputPart;
import io.capstan.kernel.program.ShardPrograms;
import io.capstan.kernel.time.CurrentTime;
import java.time.Duration;
import java.util.LinkedHashMap;

/// Keeps the outputs of long programs while their callers fetch them as [OutputPart]s. All parts so
/// come from one run. They count in the node's memory.
final class LongOutputs {
    /// An output of which no part was fetched for so long is dropped at the node's next answer.
    private static final long IDLE_NANOS = Duration.ofSeconds(30).toNanos();

    /// Only a caller with the grants for the same keys gets its parts.
    private record Name(Bytes id, ShardId shard, KeyRange keys) {}

    private record Kept(Bytes output, long usedNanos) {}

    private final NodeMemory memory;
    private final LinkedHashMap<Name, Kept> outputs = new LinkedHashMap<>();

    LongOutputs(NodeMemory memory) {
        this.memory = memory;
    }

    /// The answer, with a part in the place of a long call's output.
    NodeOutcome inParts(Request request, NodeOutcome answer, ShardPrograms known, CurrentTime now) {
        while (!outputs.isEmpty()
                && now.monotonicNanos() - outputs.firstEntry().getValue().usedNanos > IDLE_NANOS)
            drop(outputs.firstEntry().getKey());
        ProgramCall call = ProgramCall.of(request.operation());
        if (call == null
                || !(answer instanceof Outcome.Done done)
                || !(done.result() instanceof Result.ProgramOutput(Bytes output))) return answer;
        if (call.kind() == OutputPart.FETCH)
            return OutputPart.Wanted.in(call)
                    .map(wanted ->
                            part(
                                    done,
                                    new Name(wanted.id(), done.shard(), call.keys()),
                                    wanted.offset(),
                                    now))
                    .orElse(answer);
        if (!known.isLong(call)) return answer;
        if (output.length() <= OutputPart.MAX_BYTES)
            return with(done, OutputPart.of(Bytes.EMPTY, output, 0));
        // The caller may be a gateway of this node, which needs as much again.
        if (request.operation() instanceof Query && memory.freeBytes() < 2L * output.length())
            return new Refusal(
                    ErrorCode.OVERLOADED,
                    "the node of shard "
                            + done.shard()
                            + " has no memory for an answer of "
                            + output.length()
                            + " bytes; retry later, or raise the setting memory_budget");
        Name name = new Name(idOf(request, done, now), done.shard(), call.keys());
        drop(name);
        memory.add(output.length());
        outputs.put(name, new Kept(output, now.monotonicNanos()));
        return part(done, name, 0, now);
    }

    /// A repeated query can have another output, here or at another replica.
    private static Bytes idOf(Request request, Outcome.Done done, CurrentTime now) {
        return new WireWriter()
                .text(request.id().toString())
                .i64(done.stamp().value())
                .i64(now.hybrid().value())
                .i64(now.monotonicNanos())
                .take();
    }

    private NodeOutcome part(Outcome.Done done, Name name, int offset, CurrentTime now) {
        Kept kept = outputs.get(name);
        if (kept == null || offset >= kept.output.length()) {
            drop(name);
            return done;
        }
        outputs.putLast(name, new Kept(kept.output, now.monotonicNanos()));
        return with(done, OutputPart.of(name.id, kept.output, offset));
    }

    private static NodeOutcome with(Outcome.Done done, OutputPart part) {
        return done.withResult(new Result.ProgramOutput(part.encode()));
    }

    private void drop(Name name) {
        Kept kept = outputs.remove(name);
        if (kept != null) memory.add(-kept.output.length());
    }
}
