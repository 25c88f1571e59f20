package io.capstan.redis.program;

import io.capstan.core.Bytes;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import java.util.ArrayList;
import java.util.List;

/// What the program returns for a [Batch].
public sealed interface Output {
    /// The answers to the first units, at least one. The others did not run.
    record Answered(List<Answer> answers, long hits, long misses) implements Output {}

    /// Nothing has changed, because the unit at this position has exceeded a budget.
    record Rejected(int unit, Answer answer) implements Output {}

    /// The query would have had to write.
    record NeedsCommand() implements Output {}

    default Bytes encode() {
        WireWriter out = new WireWriter();
        switch (this) {
            case Answered(List<Answer> answers, long hits, long misses) -> {
                if (hits + misses == 0) out.u8(0);
                else out.u8(3).varint(hits).varint(misses);
                for (Answer answer : answers) answer.write(out);
            }
            case Rejected(int unit, Answer answer) -> answer.write(out.u8(1).varint(unit));
            case NeedsCommand _ -> out.u8(2);
        }
        return out.take();
    }

    static Output decode(Bytes output) {
        WireReader in = new WireReader(output);
        return switch (in.u8()) {
            case 0 -> answered(0, 0, in);
            case 3 -> answered(in.varint(), in.varint(), in);
            case 1 -> new Rejected(in.varintAsInt(), Answer.read(in));
            default -> new NeedsCommand();
        };
    }

    private static Answered answered(long hits, long misses, WireReader in) {
        List<Answer> answers = new ArrayList<>();
        while (in.remaining() > 0) answers.add(Answer.read(in));
        return new Answered(answers, hits, misses);
    }
}
