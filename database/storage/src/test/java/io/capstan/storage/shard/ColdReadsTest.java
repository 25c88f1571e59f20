package io.capstan.storage.shard;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.Bytes;
import io.capstan.core.request.Command;
import io.capstan.core.request.ProgramCall;
import io.capstan.core.shard.KeyRange;
import io.capstan.core.shard.Partitioning;
import io.capstan.core.time.HybridTime;
import io.capstan.kernel.program.ProgramBudget;
import io.capstan.kernel.program.ProgramRows;
import io.capstan.kernel.program.ShardPrograms;
import java.util.Objects;
import org.junit.jupiter.api.Test;

class ColdReadsTest {
    private static final int KIND = 64;

    private long steps;

    private Bytes runEndlessly(Bytes arguments, ProgramRows rows) {
        for (steps = 0; ; steps++) rows.spend(1);
    }

    @Test
    void theLoopTriesOnlyTheBeginningOfAProgramAndAReaderRunsAllOfIt() {
        ShardRows rows = ShardFixtures.create(new MemoryStore(), Partitioning.RANGE).rows();
        var command =
                new Command.Program(
                        ShardFixtures.tag(1, 1, 1, Long.MAX_VALUE),
                        new ProgramCall(KIND, KeyRange.ALL, Bytes.EMPTY));
        ShardPrograms known = ShardPrograms.BUILT_IN.with(KIND, this::runEndlessly);
        ColdReads.Read read =
                Objects.requireNonNull(rows.coldReads().of(command, new HybridTime(1), known));

        read.beginningFrom(rows);
        assertThat(steps).isEqualTo(ProgramBudget.COMMAND.steps() / 8);
        read.from(rows);
        assertThat(steps).isEqualTo(ProgramBudget.COMMAND.steps());
    }
}
