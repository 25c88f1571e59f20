package io.capstan.sql.nearest;

import io.capstan.core.Bytes;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import io.capstan.kernel.port.RowProgramRunner;
import io.capstan.sql.store.KvPage;
import io.capstan.sql.store.RangeScan;
import java.util.function.Consumer;

/// Finds the entries of some lists whose rows may have a score within the limit. It runs at the
/// shards, so that only these few travel, or else in the session.
///
/// Its code is the language and version, the limit and the [ScoreEstimates]. Its output is the
/// number of entries that it has examined, and the [Candidate]s.
public record ListProgram(ScoreEstimates estimates, float limit) {
    /// The other versions of SQL's programs are those of `RowProgramCodec`.
    private static final int VERSION = 4;

    /// A row is a candidate unless its estimate lies so many standard errors above the limit.
    private static final float STANDARD_ERRORS = 2;

    /// @param bound the least score that its row is likely to have
    record Candidate(float bound, float estimate, int list, Bytes pointer)
            implements Comparable<Candidate> {
        @Override
        public int compareTo(Candidate other) {
            return Float.compare(bound, other.bound);
        }
    }

    public static boolean isCode(Bytes code) {
        return code.length() > 1 && code.at(0) == RowProgramRunner.SQL && code.at(1) == VERSION;
    }

    Bytes code(int[] lists) {
        WireWriter out =
                new WireWriter()
                        .u8(RowProgramRunner.SQL)
                        .u8(VERSION)
                        .i32(Float.floatToIntBits(limit));
        estimates.write(lists, out);
        return out.take();
    }

    /// At a shard.
    public static Bytes run(Bytes code, RowProgramRunner.Rows rows) {
        var in = new WireReader(code.slice(2, code.length()));
        float limit = Float.intBitsToFloat(in.i32());
        var program = new ListProgram(ScoreEstimates.read(in), limit);
        WireWriter out = new WireWriter().i32(0);
        int examined = 0;
        for (; out.size() < RowProgramRunner.FULL_OUTPUT_BYTES && rows.next(); examined++) {
            Bytes key = rows.key();
            float estimate = program.estimates.of(key);
            float bound = program.boundOf(key, estimate);
            if (bound > limit) continue;
            out.i32(Float.floatToIntBits(bound)).i32(Float.floatToIntBits(estimate));
            out.varint(VectorIndex.listOf(key)).bytes(rows.value());
        }
        out.patchI32(0, examined);
        return out.take();
    }

    /// Returns the number of entries that the result stands for.
    int forEachCandidate(RangeScan.Result result, Consumer<Candidate> taker) {
        return switch (result) {
            case RangeScan.Output(Bytes output) -> {
                var in = new WireReader(output);
                int examined = in.i32();
                while (in.remaining() > 0) {
                    float bound = Float.intBitsToFloat(in.i32());
                    float estimate = Float.intBitsToFloat(in.i32());
                    taker.accept(new Candidate(bound, estimate, in.varintAsInt(), in.bytes()));
                }
                yield examined;
            }
            case RangeScan.Entries(var entries) -> {
                for (KvPage.Entry entry : entries) {
                    float estimate = estimates.of(entry.key());
                    float bound = boundOf(entry.key(), estimate);
                    if (bound <= limit)
                        taker.accept(
                                new Candidate(
                                        bound,
                                        estimate,
                                        VectorIndex.listOf(entry.key()),
                                        entry.value().compact()));
                }
                yield entries.size();
            }
        };
    }

    /// After an overflow, only the row can tell.
    private float boundOf(Bytes key, float estimate) {
        float bound = estimate - STANDARD_ERRORS * estimates.standardErrorOf(key);
        return Float.isFinite(bound) ? bound : Float.NEGATIVE_INFINITY;
    }
}
