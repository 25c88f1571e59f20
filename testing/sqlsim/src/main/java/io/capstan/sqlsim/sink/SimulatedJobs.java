package io.capstan.sqlsim.sink;

import io.capstan.client.net.CapstanException;
import io.capstan.client.net.job.JobCall;
import io.capstan.client.net.job.JobNode;
import io.capstan.client.net.job.StandingWork;
import io.capstan.core.Bytes;
import io.capstan.core.access.Grant;
import io.capstan.core.access.Permissions;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Refusal;
import io.capstan.core.secret.SecretKeys;
import io.capstan.node.control.JobLeases;
import io.capstan.serving.job.StandingJobService;
import io.capstan.sim.world.SimNode;
import io.capstan.sqlsim.process.SqlProcess;
import java.util.List;
import java.util.function.Consumer;

/// The standing jobs of one simulated process. Everybody has all rights.
public final class SimulatedJobs {
    private static final SecretKeys KEYS = SecretKeys.of(Bytes.wrap(new byte[32]));

    /// Creates one kind of work for a node.
    @FunctionalInterface
    public interface Kind {
        StandingWork on(JobNode node, SimulatedJobs jobs);
    }

    private final SqlProcess process;
    private final String name;
    private final JobLeases leases;
    private final List<Kind> kinds;
    private final Consumer<Throwable> onDefect;

    private StandingJobService service;

    public SimulatedJobs(
            SimNode node, SqlProcess process, List<Kind> kinds, Consumer<Throwable> onDefect) {
        this.process = process;
        this.kinds = kinds;
        this.onDefect = onDefect;
        name = node.name();
        leases = node.host().jobLeases();
        service = start();
    }

    private StandingJobService start() {
        var node =
                new JobNode(
                        name,
                        process.client(),
                        work -> process.startThread(0, work, () -> {}),
                        _ -> new Permissions(List.of(Grant.EVERYTHING)),
                        () -> KEYS);
        var started =
                new StandingJobService(
                        node,
                        leases,
                        kinds.stream().map(kind -> kind.on(node, this)).toList(),
                        onDefect);
        started.start();
        return started;
    }

    /// New runners begin while the present ones still live, as if this node had been taken for
    /// dead.
    public void displaceRunners() {
        service.stop();
        service = start();
    }

    /// Carries out a request, on a thread of the process.
    public void call(JobCall.Action action, String kind, String job, Bytes definition) {
        NodeOutcome outcome =
                service.answer(
                        "root",
                        new JobCall(
                                action, kind, job, process.randomLong(), definition, Bytes.EMPTY));
        if (outcome instanceof Refusal refused) throw CapstanException.refused(refused);
        if (!(outcome instanceof Outcome.Done))
            throw CapstanException.refused(ErrorCode.NO_ANSWER, outcome.toString());
    }
}
