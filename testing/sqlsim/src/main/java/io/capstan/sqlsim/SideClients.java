package io.capstan.sqlsim;

import io.capstan.sim.world.World;
import io.capstan.sqlsim.process.SqlConnection;
import io.capstan.sqlsim.program.SideProgram;
import io.capstan.sqlsim.program.SqlAttempt;
import io.capstan.sqlsim.program.SqlRun;
import java.util.function.BooleanSupplier;

/// Runs a [SideProgram] on every node, one transaction after another.
final class SideClients {
    private static final long MAX_PAUSE_NANOS = 600_000_000;

    private final World world;
    private final SqlRun run;
    private final SqlNodes nodes;
    private int running;

    SideClients(World world, SqlRun run, SqlNodes nodes) {
        this.world = world;
        this.run = run;
        this.nodes = nodes;
    }

    void start(SideProgram program, BooleanSupplier isOver) {
        for (int place = 1; place <= world.options().nodes(); place++) step(program, place, isOver);
    }

    boolean areIdle() {
        return running == 0;
    }

    private void step(SideProgram program, int place, BooleanSupplier isOver) {
        if (isOver.getAsBoolean()) return;
        running++;
        nodes.onNode(
                nodes.processAt(place),
                process -> {
                    SqlConnection connection = run.connect(process, program.database());
                    // Otherwise it would wait out the first seconds of each cut.
                    connection.execute("SET statement_timeout = 2000");
                    var _ = SqlAttempt.run(run, connection, attempt -> program.run(attempt, place));
                    connection.close();
                },
                () -> {
                    running--;
                    world.scheduler()
                            .at(
                                    world.now() + 1 + run.random().below(MAX_PAUSE_NANOS),
                                    () -> step(program, place, isOver));
                });
    }
}
