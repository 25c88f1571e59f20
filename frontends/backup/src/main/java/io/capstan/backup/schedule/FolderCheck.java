package io.capstan.backup.schedule;

import io.capstan.backup.BackupException;
import io.capstan.backup.store.DirectoryLocation;
import io.capstan.client.net.CapstanClient;
import io.capstan.client.net.job.StandingJobs;
import io.capstan.core.Bytes;
import io.capstan.core.catalog.BackupSchedule;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// Whether a process can write to one of the `jobs.folders`. Only the node itself can tell, because
/// it has its own user and may have its own mounts.
///
/// @param problem empty if it can
public record FolderCheck(String folder, String problem) {
    static final Bytes QUESTION = Bytes.utf8("folders");

    /// It creates no folder that is missing, and tries the one in which that would be created.
    public static FolderCheck of(Path folder, long random) {
        Path existing = folder.toAbsolutePath();
        while (Files.notExists(existing) && existing.getParent() != null)
            existing = existing.getParent();
        try {
            new DirectoryLocation(existing).requireWritable(random);
            return new FolderCheck(folder.toString(), "");
        } catch (BackupException e) {
            return new FolderCheck(folder.toString(), String.valueOf(e.getMessage()));
        }
    }

    /// Those of the node to which the client is connected.
    public static List<FolderCheck> ofNode(CapstanClient client) {
        List<FolderCheck> checks = new ArrayList<>();
        for (var in = new WireReader(new StandingJobs(client).call(BackupSchedule.KIND, QUESTION));
                in.remaining() > 0; ) checks.add(new FolderCheck(in.text(), in.text()));
        return checks;
    }

    void write(WireWriter out) {
        out.text(folder).text(problem);
    }
}
