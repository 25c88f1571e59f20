package io.capstan.storage.shard;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.Bytes;
import io.capstan.core.request.Command;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.ProgramCall;
import io.capstan.core.request.Result;
import io.capstan.core.shard.KeyRange;
import io.capstan.core.shard.Partitioning;
import io.capstan.core.time.HybridTime;
import io.capstan.kernel.program.ProgramRows;
import io.capstan.kernel.program.RangePrograms;
import io.capstan.kernel.program.ShardProgram;
import io.capstan.kernel.program.ShardPrograms;
import org.junit.jupiter.api.Test;

class LongEntryTest {
    private static final int KIND = 64;

    private static final class MassDeletion implements ShardProgram {
        @Override
        public Bytes run(Bytes arguments, ProgramRows rows) {
            for (int i = 0; i < 10_000; i++) rows.delete(Bytes.ofLong(i));
            rows.put(Bytes.ofLong(10_000), Bytes.EMPTY);
            return Bytes.EMPTY;
        }

        @Override
        public boolean isLong(Bytes arguments) {
            return true;
        }
    }

    private final ShardPrograms known = ShardPrograms.BUILT_IN.with(KIND, new MassDeletion());
    private final MemoryStore store = new MemoryStore();
    private final ShardStore shard = ShardFixtures.create(store, Partitioning.RANGE);
    private int jobs;

    @SuppressWarnings("NullAway") // a program's job runs no row programs
    private Bytes apply(ProgramCall call) {
        long index = shard.appliedIndex() + 1;
        var stamp = new HybridTime(index);
        var command = new Command.Program(ShardFixtures.tag(1, index, index, Long.MAX_VALUE), call);
        shard.programs()
                .longEntry()
                .delays(
                        command,
                        stamp,
                        known,
                        (job, ended) -> {
                            jobs++;
                            job.run(null, 0, () -> 0);
                            ended.run();
                        });
        var done = (Outcome.Done) shard.apply(index, 1, stamp, command, known);
        ShardFixtures.write(store, shard);
        return done.result() instanceof Result.ProgramOutput(Bytes output) ? output : Bytes.EMPTY;
    }

    @Test
    void entriesLeaveTheLoopUntilItKnowsTheDeletedRows() {
        apply(new ProgramCall(KIND, KeyRange.ALL, Bytes.EMPTY));
        for (int i = 0; i < 5; i++)
            assertThat(
                            RangePrograms.Progress.decode(apply(RangePrograms.count(KeyRange.ALL)))
                                    .rows())
                    .isOne();
        assertThat(jobs).isEqualTo(1 + 10_000 / NewestRows.MAX_DELETED_ON_LOOP);
    }
}
