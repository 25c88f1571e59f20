package io.capstan.cli.job;

import io.capstan.client.net.CapstanClient;
import io.capstan.client.net.ClusterCatalog;
import io.capstan.client.saga.SagaStatus;
import io.capstan.client.saga.wire.SagaRows;
import io.capstan.core.catalog.Job;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Shows sagas among the jobs, as `saga-ID`. They are not in the catalog, and a user sees only its
/// own.
final class SagaJobs {
    static final String PREFIX = "saga-";

    /// `capstan saga list` shows more.
    private static final int MAX_UNFINISHED = 100;

    private static final int MAX_LATEST = 10;

    private SagaJobs() {}

    /// The oldest first. None if the catalog has no majority, which their table needs too.
    static List<JobView> latest(CapstanClient client, ClusterCatalog catalog) {
        if (catalog.tables().stream().noneMatch(table -> table.name().equals(SagaRows.TABLE))
                || catalog.isFallback()) return List.of();
        Map<String, SagaStatus> byId = new LinkedHashMap<>();
        client.sagas().listUnfinished(MAX_UNFINISHED).forEach(saga -> byId.put(saga.id(), saga));
        client.sagas().list(MAX_LATEST).forEach(saga -> byId.put(saga.id(), saga));
        return byId.values().stream()
                .sorted(Comparator.comparing(SagaStatus::started))
                .map(SagaJobs::view)
                .toList();
    }

    static JobView get(CapstanClient client, String job) {
        return view(client.sagas().get(job.substring(PREFIX.length())));
    }

    private static JobView view(SagaStatus saga) {
        return new JobView(
                PREFIX + saga.id(),
                "saga",
                "run " + saga.name() + " for " + saga.owner(),
                Job.State.valueOf(saga.state().name()),
                saga.stepsDone() + " of " + saga.steps().size(),
                (saga.needsDecision() ? "needs a decision: " : "")
                        + saga.detail().replaceAll("\\p{Cc}+", " "),
                Optional.empty(),
                Optional.empty());
    }
}
