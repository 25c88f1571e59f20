package io.capstan.node.control;

import io.capstan.node.control.directory.DirectoryJob;
import io.capstan.node.control.directory.DirectoryRepair;
import io.capstan.node.control.job.DrainJob;
import io.capstan.node.control.job.HealJob;
import io.capstan.node.control.job.JobKind;
import io.capstan.node.control.job.JobSource;
import io.capstan.node.control.job.LeaderJob;
import io.capstan.node.control.job.MoveJob;
import io.capstan.node.control.split.MergeJob;
import io.capstan.node.control.split.SplitJob;
import java.util.List;

/// The kinds of jobs that this program can run, and the sources that need only the catalog.
final class JobKinds {
    private JobKinds() {}

    static List<JobKind> all() {
        return List.of(
                new MoveJob(),
                new LeaderJob(),
                new DrainJob(),
                new HealJob(),
                new SplitJob(),
                new MergeJob(),
                new DirectoryJob());
    }

    static List<JobSource> sources() {
        return List.of(new DrainJob(), new HealJob(), new DirectoryRepair());
    }
}
