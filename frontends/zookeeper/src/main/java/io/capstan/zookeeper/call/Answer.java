package io.capstan.zookeeper.call;

import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import java.util.ArrayList;
import java.util.List;

/// The outcome of one request.
///
/// @param zxid the tree's, just after the request
/// @param refusal unless it is `OK`, no step has run, and there are no results
public record Answer(long zxid, Code refusal, List<StepResult> results) {
    public static Answer refused(long zxid, Code why) {
        return new Answer(zxid, why, List.of());
    }

    /// The first failure, or `OK`.
    public Code code() {
        for (StepResult result : results) if (!result.isOk()) return result.code();
        return refusal;
    }

    /// The output of a [Batch] has the answers of each submission in turn, followed by a zero.
    public static List<Answer> readAll(WireReader in) {
        List<Answer> answers = new ArrayList<>();
        while (in.bool())
            answers.add(new Answer(in.i64(), Code.read(in), Fields.readList(in, StepResult::read)));
        return answers;
    }

    public void write(WireWriter out) {
        Fields.writeList(refusal.write(out.bool(true).i64(zxid)), results, StepResult::write);
    }
}
