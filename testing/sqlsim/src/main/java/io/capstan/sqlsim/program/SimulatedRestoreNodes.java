package io.capstan.sqlsim.program;

import io.capstan.backup.job.RestoreJob;
import io.capstan.backup.job.RestoreNodes;
import io.capstan.backup.schedule.ScheduledBackups;
import io.capstan.backup.store.BackupLocation;
import io.capstan.client.net.CapstanException;
import io.capstan.client.net.job.JobNode;
import io.capstan.core.Bytes;
import io.capstan.core.access.Grant;
import io.capstan.core.access.Permissions;
import io.capstan.core.catalog.NodeEntry;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.secret.SecretKeys;
import io.capstan.sqlsim.process.SqlProcess;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.IntSupplier;
import java.util.function.Supplier;

/// Runs the tasks of a restore on threads of other processes, however small its tables are.
///
/// @param own the process of the command
/// @param files the target as each process sees it
/// @param delayMillis for each call. Unless it is 0, the call fails at once, as when its connection
///   breaks, and the task begins so much later.
public record SimulatedRestoreNodes(
        SqlProcess own,
        Supplier<List<SqlProcess>> peers,
        Function<SqlProcess, BackupLocation> files,
        double stallChance,
        IntSupplier delayMillis) {
    private static final int POLL_MILLIS = 20;
    private static final int DEADLINE_MILLIS = 10_000;

    public void serve(RestoreJob job) {
        job.useNodes(
                new RestoreNodes("/backups", Bytes.EMPTY, 1, this::call),
                work -> own.startThread(0, work, () -> {}));
    }

    private Bytes call(NodeEntry node, Bytes question) {
        SqlProcess peer =
                peers.get().stream()
                        .filter(each -> each.isAlive() && each.nodeName().equals(node.name()))
                        .findFirst()
                        .orElseThrow(() -> noAnswer(node));
        int delay = delayMillis.getAsInt();
        List<Supplier<Bytes>> outcomes = new ArrayList<>();
        peer.startThread(
                stallChance,
                () -> {
                    if (delay > 0) peer.sleep(delay);
                    outcomes.add(answer(peer, question));
                },
                () -> {});
        for (int left = DEADLINE_MILLIS; outcomes.isEmpty(); left -= POLL_MILLIS) {
            if (delay > 0 || left <= 0 || !peer.isAlive()) throw noAnswer(node);
            own.sleep(POLL_MILLIS);
        }
        return outcomes.getFirst().get();
    }

    private Supplier<Bytes> answer(SqlProcess peer, Bytes question) {
        var node =
                new JobNode(
                        peer.nodeName(),
                        peer.client(),
                        work -> peer.startThread(0, work, () -> {}),
                        _ -> new Permissions(List.of(Grant.EVERYTHING)),
                        () -> SecretKeys.NONE);
        try {
            Bytes answer =
                    new ScheduledBackups(node, (_, _) -> files.apply(peer))
                            .answer("root", question);
            return () -> answer;
        } catch (CapstanException failure) {
            return () -> {
                throw failure;
            };
        }
    }

    private static CapstanException noAnswer(NodeEntry node) {
        return CapstanException.refused(ErrorCode.NO_ANSWER, node.name() + " does not answer");
    }
}
