package io.capstan.client.net;

import io.capstan.client.ReadOptions;
import io.capstan.core.Bytes;
import io.capstan.core.catalog.Job;
import io.capstan.core.catalog.JobEntry;
import io.capstan.core.catalog.JobEntryCodec;
import io.capstan.core.catalog.NodeEntry;
import io.capstan.core.catalog.PolicyChangeCodec;
import io.capstan.core.catalog.TableEntry;
import io.capstan.core.compat.ReleasedServiceCalls;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.format.Feature;
import io.capstan.core.id.TableId;
import io.capstan.core.policy.AlterRules;
import io.capstan.core.policy.PolicyChange;
import io.capstan.core.policy.PolicyCheck;
import io.capstan.core.policy.PolicyOptions;
import io.capstan.core.request.AdminOperation;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Result;
import io.capstan.core.request.ServiceCall;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;

/// Carries out a client's operations on the cluster as a whole. [CapstanClient] documents them.
record ClusterAdministration(CapstanClient client) {
    /// The table id of such requests.
    private static final TableId NO_TABLE = new TableId(0);

    private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

    Outcome.Done run(AdminOperation.ClusterAdminOperation operation) {
        client.requireMayWait();
        return CapstanClient.await(client.run(NO_TABLE, Consistency.LINEARIZABLE, operation));
    }

    JobEntry startJob(AdminOperation.ClusterAdminOperation operation) {
        return JobEntryCodec.INSTANCE.decode(rowOf(run(operation)));
    }

    NodeEntry node(String name) {
        List<NodeEntry> known = client.nodes();
        for (NodeEntry node : known) if (node.name().equals(name)) return node;
        boolean gone = catalog().removedNodes().stream().anyMatch(node -> node.name().equals(name));
        if (gone)
            throw CapstanException.refused(
                    ErrorCode.UNKNOWN_NODE,
                    "node " + name + " was removed from the cluster already");
        throw NotFoundErrors.node(name, known.stream().map(NodeEntry::name).sorted().toList());
    }

    Result.Rows call(ServiceCall.Service service, Bytes body) {
        var answer =
                (Result.Rows)
                        run(ReleasedServiceCalls.toPublic(new ServiceCall(service, body))).result();
        Optional<NodeOutcome> refusal = ReleasedServiceCalls.refusalIn(answer);
        if (refusal.isPresent()) throw CapstanException.of(refusal.get());
        return answer;
    }

    void createTable(String name, Map<String, String> options) {
        PolicyCheck check = PolicyOptions.draft(options);
        if (!(check instanceof PolicyCheck.Accepted accepted))
            throw CapstanException.refused(ErrorCode.IMPOSSIBLE_POLICY, check.toString());
        run(
                new AdminOperation.CreateTable(
                        name, accepted.policy(), options.containsKey("consistency")));
    }

    /// Only a node knows the rules of all protocols, so a copy is asked for after every refusal.
    Table alterTable(String name, Map<String, String> options, Consumer<String> progress) {
        Table table = client.table(name);
        TableEntry entry = table.entry();
        try {
            return alterInPlace(table, options, progress);
        } catch (CapstanException refusal) {
            if (!refusal.is(ErrorCode.IMPOSSIBLE_POLICY)
                    || !new FeatureCheck(client, Feature.TABLE_COPIES).isUnderstood())
                throw refusal;
        }
        Job job =
                new ClusterJobs(client)
                        .start(
                                new AdminOperation.CopyTable(
                                        entry.id(), name, new TreeMap<>(options)));
        awaitCopy(job, progress);
        return client.table(name);
    }

    private void awaitCopy(Job begun, Consumer<String> progress) {
        Job job = begun;
        while (!job.hasEnded()) {
            String state =
                    job.state() == Job.State.RUNNING
                            ? job.detail()
                            : job.state().name().toLowerCase(Locale.ROOT);
            progress.accept(
                    "job " + job.id() + ": " + (state.isEmpty() ? "starting to copy" : state));
            client.runtime().sleep(POLL_INTERVAL);
            if (Thread.currentThread().isInterrupted()) throw notAwaited("interrupted");
            try {
                job =
                        new ClusterJobs(client)
                                .job(job.id())
                                .orElseThrow(() -> notAwaited("its job is no longer listed"));
            } catch (CapstanException failure) {
                throw failure.isUnknown()
                        ? failure
                        : notAwaited(String.valueOf(failure.getMessage()));
            }
        }
        if (job.state() != Job.State.DONE)
            throw CapstanException.refused(
                    ErrorCode.ALTER_REFUSED,
                    "the table is unchanged: job "
                            + job.id()
                            + (job.state() == Job.State.FAILED
                                    ? " has failed: " + job.detail()
                                    : " was cancelled"));
    }

    private Table alterInPlace(
            Table table, Map<String, String> options, Consumer<String> progress) {
        String name = table.name();
        TablePolicy from = table.policy();
        PolicyCheck check = AlterRules.apply(from, options);
        if (!(check instanceof PolicyCheck.Accepted accepted))
            throw CapstanException.refused(ErrorCode.IMPOSSIBLE_POLICY, check.toString());
        if (PolicyOptions.toOptions(accepted.policy()).equals(PolicyOptions.toOptions(from))
                && catalog().policyChange(table.id()).isEmpty()) return table;
        new FeatureCheck(client, Feature.POLICY_CHANGES).require("altering a table");
        PolicyChange change =
                PolicyChangeCodec.INSTANCE.decode(
                        rowOf(run(new AdminOperation.AlterTable(name, from, accepted.policy()))));
        try {
            awaitEnd(change, progress);
            return client.table(name);
        } catch (CapstanException failure) {
            if (failure.isUnknown() || failure.is(ErrorCode.UNKNOWN_TABLE)) throw failure;
            // A refusal would say that nothing has changed.
            throw notAwaited(String.valueOf(failure.getMessage()));
        }
    }

    private void awaitEnd(PolicyChange begun, Consumer<String> progress) {
        Optional<PolicyChange> latest = Optional.of(begun);
        while (latest.filter(change -> change.number() == begun.number() && change.isRunning())
                .isPresent()) {
            progress.accept(catalog().progress(latest.orElseThrow()));
            client.runtime().sleep(POLL_INTERVAL);
            if (Thread.currentThread().isInterrupted()) throw notAwaited("interrupted");
            latest = catalog().policyChange(begun.table());
        }
    }

    private static CapstanException notAwaited(String why) {
        return CapstanException.of(
                new Outcome.Unknown(
                        "the change has begun and continues, but the wait for it ended: " + why));
    }

    private ClusterCatalog catalog() {
        return client.catalog(ReadOptions.DEFAULT);
    }

    private static Bytes rowOf(Outcome.Done done) {
        return CapstanClient.first(done).orElseThrow(() -> CapstanException.of(done)).value();
    }
}
