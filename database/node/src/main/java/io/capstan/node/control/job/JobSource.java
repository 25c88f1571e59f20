package io.capstan.node.control.job;

import io.capstan.node.catalog.Catalog;
import java.util.List;

/// Starts jobs without a request. While it is on, the leader of the system group asks it about once
/// a second, and starts those of its jobs that [Jobs#refusal] allows.
public interface JobSource {
    /// Asked after every change of the catalog. While no source is on and no job runs, the runner
    /// sets no timer.
    boolean isOn(Catalog catalog);

    List<NewJob> propose(JobContext context);
}
