package io.capstan.client.net;

import io.capstan.client.ReadOptions;
import io.capstan.core.Bytes;
import io.capstan.core.catalog.CatalogKeys;
import io.capstan.core.catalog.ClusterSettings;
import io.capstan.core.catalog.Job;
import io.capstan.core.catalog.JobCodec;
import io.capstan.core.catalog.JobKeys;
import io.capstan.core.catalog.RateLimit;
import io.capstan.core.catalog.Standstills;
import io.capstan.core.format.Feature;
import io.capstan.core.id.NodeId;
import io.capstan.core.request.AdminOperation;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Row;
import io.capstan.core.request.ServiceCall;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/// Starts and controls the cluster's jobs, and changes its settings.
public record ClusterJobs(CapstanClient client) {
    /// The unfinished jobs and the latest finished ones, by id, without those that remove a node.
    public static List<Job> all(ClusterCatalog catalog) {
        return catalog.rows(JobKeys.JOBS).values().stream()
                .flatMap(row -> JobCodec.decodeIfKnown(row).stream())
                .toList();
    }

    public static Standstills standstills(ClusterCatalog catalog) {
        return Standstills.in(catalog.rows(Standstills.PREFIX));
    }

    public Standstills standstills() {
        return standstills(client.catalog(ReadOptions.DEFAULT));
    }

    public static List<NodeId> drainedNodes(ClusterCatalog catalog) {
        return JobKeys.idsUnder(JobKeys.DRAINED, catalog.rows(JobKeys.DRAINED)).stream()
                .map(NodeId::new)
                .toList();
    }

    public static ClusterSettings settings(ClusterCatalog catalog) {
        SortedMap<Bytes, Bytes> rows = catalog.rows(JobKeys.SETTINGS);
        rows.putAll(catalog.rows(CatalogKeys.CLUSTER_VERSION));
        return ClusterSettings.of(rows);
    }

    public ClusterSettings settings() {
        return settings(client.catalog(ReadOptions.DEFAULT));
    }

    public Optional<Job> job(long id) {
        return client.systemTable()
                .get(JobKeys.job(id))
                .map(Row::value)
                .flatMap(JobCodec::decodeIfKnown);
    }

    /// Sends a request that starts or controls a job, and returns that job.
    public Job start(AdminOperation.ClusterAdminOperation operation) {
        Outcome.Done done = run(operation);
        return JobCodec.INSTANCE.decode(
                CapstanClient.first(done).orElseThrow(() -> CapstanException.of(done)).value());
    }

    /// Throws unless the cluster's version has online copies.
    public void requireCopies() {
        new FeatureCheck(client, Feature.TABLE_COPIES)
                .require("this change copies the table, which");
    }

    public void undrain(NodeId node) {
        run(new AdminOperation.UndrainNode(node));
    }

    public void set(Map<String, String> values) {
        run(new AdminOperation.ChangeSettings(new TreeMap<>(values)));
    }

    /// Sets the limit, or removes it if its rate is 0.
    public void set(RateLimit limit) {
        new FeatureCheck(client, Feature.OVERLOAD_PROTECTION).require("a rate limit");
        set(Map.of(limit.settingName(), Long.toString(limit.perSecond())));
    }

    /// Creates a table that gets three replicas when the system group does. In a cluster of an
    /// earlier version it keeps those that it has.
    public void createGrowing(AdminOperation.CreateTable table) {
        boolean canGrow = new FeatureCheck(client, Feature.JOBS).isUnderstood();
        new ClusterAdministration(client)
                .run(canGrow ? new AdminOperation.CreateGrowingTable(table) : table);
    }

    private Outcome.Done run(AdminOperation.ClusterAdminOperation operation) {
        new FeatureCheck(client, Feature.JOBS).require("this");
        return new ClusterAdministration(client).run(operation);
    }

    /// Sends the body of a request about standing jobs, and returns the rows of the answer.
    public List<Row> askAboutStandingJobs(Bytes body) {
        return new ClusterAdministration(client)
                .call(ServiceCall.Service.STANDING_JOBS, body)
                .rows();
    }
}
