package io.capstan.sim.world;

import io.capstan.core.Bytes;
import io.capstan.core.catalog.Job;
import io.capstan.core.random.Randomness;
import io.capstan.core.request.Result;
import io.capstan.kernel.port.Readers;
import io.capstan.kernel.port.RowProgramRunner;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/// The reader threads of one process. A job runs as a later event, so its replica may have applied
/// entries, split or lost its leadership since it granted the read.
///
/// Most parts have only a few rows, so that small tables too are read in many parts at once.
final class SimReaders implements Readers {
    private static final long MICRO = 1_000;
    private static final int MAX_DELAY_MICROS = 2_000;
    private static final double STALL_CHANCE = 0.02;
    private static final int MAX_STALL_MICROS = 600_000;
    private static final List<Integer> PART_ROWS = List.of(1, 2, 3, 5, 16, 1_000);

    /// As if the program had exceeded a limit after some rows.
    private static final double DECLINE_CHANCE = 0.03;

    private final World world;
    private final ProcessRun process;
    private final NodeEventLoop loop;
    private final BooleanSupplier isDiskSlow;
    private final Randomness random;

    SimReaders(
            World world,
            ProcessRun process,
            NodeEventLoop loop,
            BooleanSupplier isDiskSlow,
            Randomness random) {
        this.isDiskSlow = isDiskSlow;
        this.world = world;
        this.process = process;
        this.loop = loop;
        this.random = random;
    }

    @Override
    public void start(long ticket, Job job) {
        boolean stalls =
                random.chance(STALL_CHANCE) || (job.waitsForDisk() && isDiskSlow.getAsBoolean());
        long micros = random.below(stalls ? MAX_STALL_MICROS : MAX_DELAY_MICROS);
        world.scheduler().at(world.now() + micros * MICRO, () -> run(ticket, job));
    }

    private void run(long ticket, Job job) {
        Result result = job.run(this::runProgram, random.pick(PART_ROWS), () -> 0);
        if (process.isAlive()) loop.readFinished(ticket, result);
    }

    private Optional<Bytes> runProgram(Bytes program, RowProgramRunner.Rows rows, int limit) {
        return world.rowPrograms()
                .run(program, rows, limit)
                .filter(_ -> !random.chance(DECLINE_CHANCE));
    }
}
