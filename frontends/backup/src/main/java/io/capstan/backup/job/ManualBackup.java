package io.capstan.backup.job;

import io.capstan.backup.BackupException;
import io.capstan.backup.cluster.Snapshot;
import io.capstan.backup.cluster.TableSelection;
import io.capstan.backup.format.BackupPlan;
import io.capstan.backup.format.Backups;
import io.capstan.backup.format.EncryptedLocation;
import io.capstan.backup.format.Manifest;
import io.capstan.backup.store.BackupLocation;
import io.capstan.client.net.CapstanClient;
import io.capstan.client.net.CapstanException;
import io.capstan.core.Bytes;
import io.capstan.core.format.Feature;
import io.capstan.core.id.ClusterId;
import io.capstan.core.id.NodeId;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// A full backup that a command takes. It reads several shards at once, on `threads`, and can be
/// resumed for as long as the cluster has the versions of its time.
public record ManualBackup(
        CapstanClient client, BackupLocation target, Progress progress, CommandThreads threads) {
    /// So long the cluster holds those versions after the command has ended without the backup.
    static final Duration TIME_TO_RESUME = Duration.ofMinutes(15);

    /// Saves the tables as of `at`, or else as of now.
    public Manifest create(TableSelection selection, Optional<Instant> at) {
        if (Snapshot.clusterVersion(client) < Feature.TRANSACTIONS.since())
            return new BackupJob(client, target, progress).run(selection, Optional.empty(), at);
        return run(work(selection, at), selection, at);
    }

    /// Completes the interrupted backup with this id, or the [latest][Backups#LATEST] one.
    public Manifest resume(String id) {
        BackupPlan plan = planOf(id);
        if (target instanceof EncryptedLocation encrypted
                && encrypted.lacksNewestKey(plan.fileName()))
            throw cannotResume(plan, "it is not encrypted with the newest key");
        if (plan.origin().isEmpty())
            throw cannotResume(plan, "it was begun while tables were changing or unavailable");
        var origin = new WireReader(plan.origin());
        if (origin.i64() != cluster().value())
            throw cannotResume(plan, "it was begun in another cluster");
        Optional<Instant> at =
                origin.bool() ? Optional.of(Instant.ofEpochMilli(origin.i64())) : Optional.empty();
        List<String> names = new ArrayList<>();
        while (origin.remaining() > 0) names.add(origin.text());
        var selection = new TableSelection(names);
        SharedBackup work = work(selection, at);
        Optional<String> obstacle = work.resume(plan);
        if (obstacle.isPresent()) throw cannotResume(plan, obstacle.get());
        return run(work, selection, at);
    }

    private BackupPlan planOf(String id) {
        var backups = new Backups(target);
        return (id.equals(Backups.LATEST) ? backups.newestFirst() : Stream.of(backups.find(id)))
                .filter(Backups.Folder::isIncomplete)
                .flatMap(folder -> BackupPlan.read(target, folder.id(), true).stream())
                .findFirst()
                .orElseThrow(() ->
                        new BackupException(
                                "%s has no incomplete full backup%s that a command has begun; see `capstan backup list`",
                                target, id.equals(Backups.LATEST) ? "" : " " + id));
    }

    private static BackupException cannotResume(BackupPlan plan, String reason) {
        return new BackupException(
                "backup %s cannot be resumed: %s; delete its folder, and create a new one",
                plan.id(), reason);
    }

    private SharedBackup work(TableSelection selection, Optional<Instant> at) {
        ClusterId cluster = cluster();
        WireWriter origin = new WireWriter().i64(cluster.value()).bool(at.isPresent());
        at.ifPresent(time -> origin.i64(time.toEpochMilli()));
        selection.names().forEach(origin::text);
        return new SharedBackup(
                new PartWriter(client, target, progress, NodeId.NONE),
                _ -> {},
                cluster.equals(ClusterId.UNKNOWN) ? Bytes.EMPTY : origin.take(),
                threads);
    }

    private ClusterId cluster() {
        var _ = Snapshot.clusterVersion(client); // A client learns the id from an answer.
        return Snapshot.clusterOf(client);
    }

    private Manifest run(SharedBackup work, TableSelection selection, Optional<Instant> at) {
        try {
            return new BackupJob(client, target, progress).run(work, selection, at);
        } catch (BackupException | CapstanException failure) {
            work.abandon();
            throw failure;
        }
    }
}
