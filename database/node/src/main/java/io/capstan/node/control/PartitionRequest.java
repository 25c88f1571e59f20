package io.capstan.node.control;

import io.capstan.core.Bytes;
import io.capstan.core.catalog.CatalogKeys;
import io.capstan.core.catalog.Job;
import io.capstan.core.catalog.JobCodec;
import io.capstan.core.catalog.JobKeys;
import io.capstan.core.catalog.TableEntry;
import io.capstan.core.consistency.ParseResult;
import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.directory.Directory;
import io.capstan.core.directory.DirectoryEntry;
import io.capstan.core.directory.PartitionChange;
import io.capstan.core.id.NodeId;
import io.capstan.core.locality.Localities;
import io.capstan.core.locality.Locality;
import io.capstan.core.locality.Placement;
import io.capstan.core.policy.PolicyChange;
import io.capstan.core.request.Condition;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.Refusal;
import io.capstan.kernel.time.CurrentTime;
import io.capstan.node.catalog.Catalog;
import io.capstan.node.catalog.SystemTableRequests;
import io.capstan.node.control.directory.DirectoryJob;
import io.capstan.node.control.job.Jobs;
import io.capstan.node.control.job.NewJob;
import io.capstan.node.control.job.NodeStates;
import io.capstan.placement.PlacementRule;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/// Starts the job that moves one partition, or refuses to before anything has changed.
record PartitionRequest(
        Catalog catalog, CurrentTime now, TableEntry table, Directory directory, Bytes prefix) {
    /// An entry that names more nodes is refused.
    private static final int MAX_NODES = 32;

    /// What the request leaves out stays as the partition has it, from its entry or from the table.
    ClusterOperation move(SortedMap<String, String> options, List<NodeId> nodes) {
        if (!nodes.isEmpty() && options.containsKey(Placement.PLACES))
            return refuse(ErrorCode.MALFORMED, "name either a placement or nodes, not both");
        if (nodes.size() > MAX_NODES)
            return refuse(ErrorCode.MALFORMED, "name at most " + MAX_NODES + " nodes");
        for (NodeId node : nodes)
            if (!NodeStates.takesReplicas(catalog, node)) return refuseUnfit(node);
        Placement present =
                directory
                        .entry(prefix)
                        .map(DirectoryEntry::placement)
                        .orElseGet(this::placementOfTable);
        return switch (present.with(options)) {
            case ParseResult.Invalid<Placement>(String why) ->
                    refuse(ErrorCode.IMPOSSIBLE_POLICY, why);
            case ParseResult.Value<Placement>(Placement changed) -> {
                Placement next = nodes.isEmpty() ? changed : changed.onNodes(namesOf(nodes));
                yield moveTo(
                        options.containsKey(Placement.LEADER_PREFERENCE)
                                ? next
                                : withoutImpossibleLeader(next));
            }
        };
    }

    private SortedMap<NodeId, String> namesOf(List<NodeId> nodes) {
        SortedMap<NodeId, String> names = new TreeMap<>();
        nodes.forEach(node -> names.put(node, catalog.nameOf(node)));
        return names;
    }

    /// A partition that leaves a region does not keep its preference for leaders there.
    private Placement withoutImpossibleLeader(Placement placement) {
        var rule = new PlacementRule(Localities.in(catalog.rows()), placement);
        boolean possible =
                catalog.nodes().stream()
                        .anyMatch(
                                node -> rule.allows(node.id()) && rule.prefersAsLeader(node.id()));
        return possible ? placement : placement.withLeaderPreference(Locality.NONE);
    }

    private ClusterOperation moveTo(Placement placement) {
        if (directory.entry(prefix).isEmpty()
                && directory.entries().size() >= Directory.MAX_ENTRIES)
            return refuse(
                    ErrorCode.ALTER_REFUSED,
                    "the directory of '"
                            + table.name()
                            + "' has "
                            + Directory.MAX_ENTRIES
                            + " entries, which is the limit; delete one with capstan directory reset");
        String target =
                (placement.limitsReplicas() ? placement.placesText() : "a shard of its own")
                        + (placement.leaderPreference().isNone()
                                ? ""
                                : ", led from " + placement.leaderPreference());
        return start(placement, DirectoryEntry.encode(placement), target);
    }

    ClusterOperation reset() {
        if (directory.entry(prefix).isEmpty()
                && DirectoryJob.on(catalog, table.id(), prefix).isEmpty())
            return refuse(
                    ErrorCode.ALTER_REFUSED,
                    name() + " has no entry; see capstan directory list " + table.name());
        return start(placementOfTable(), Bytes.EMPTY, "the table's placement");
    }

    private ClusterOperation start(Placement placement, Bytes entry, String target) {
        Optional<Job> running = DirectoryJob.on(catalog, table.id(), prefix);
        if (running.isPresent()) return answerWith(running.get(), entry);
        Bytes before = catalog.row(directory.entryKey(prefix)).orElse(Bytes.EMPTY);
        NewJob job =
                DirectoryJob.of(
                        catalog,
                        new PartitionChange(table.id(), prefix, before, entry),
                        "move " + name() + " to " + target);
        TablePolicy policy =
                catalog.policyChange(table.id()).map(PolicyChange::to).orElse(table.policy());
        return new Placements(catalog)
                .refusal(policy, placement)
                .or(() -> Jobs.refusal(catalog, job))
                .map(refusal -> refuse(refusal.code(), refusal.message()))
                .orElseGet(() ->
                        JobStart.of(
                                catalog,
                                now,
                                List.of(
                                        job.and(
                                                unchanged(
                                                        List.of(
                                                                CatalogKeys.policyChange(
                                                                        table.id()))),
                                                List.of()))));
    }

    private ClusterOperation answerWith(Job running, Bytes entry) {
        Bytes key = JobKeys.job(running.id());
        if (DirectoryJob.leadsTo(running, entry))
            return new JobChange(
                    key,
                    JobCodec.INSTANCE.encode(running),
                    unchanged(List.of(key)),
                    List.of(),
                    Optional.empty());
        return refuse(
                List.of(key),
                ErrorCode.MEMBER_CHANGE_REFUSED,
                "job "
                        + running.id()
                        + " is moving "
                        + name()
                        + "; wait until it is done, or run: capstan job cancel "
                        + running.id());
    }

    private ClusterOperation refuseUnfit(NodeId node) {
        return refuse(
                List.of(CatalogKeys.node(node), JobKeys.drained(node)),
                ErrorCode.NODE_UNFIT,
                "node "
                        + catalog.nameOf(node)
                        + " takes no replicas, because it is drained or being removed");
    }

    private ClusterOperation refuse(ErrorCode code, String why) {
        return refuse(
                List.of(directory.entryKey(prefix), CatalogKeys.policyChange(table.id())),
                code,
                why);
    }

    private ClusterOperation refuse(List<Bytes> read, ErrorCode code, String why) {
        return new JobChange(
                Bytes.EMPTY,
                Bytes.EMPTY,
                unchanged(read),
                List.of(),
                Optional.of(new Refusal(code, why)));
    }

    private List<Condition> unchanged(List<Bytes> keys) {
        return keys.stream().map(key -> SystemTableRequests.unchanged(catalog, key)).toList();
    }

    private Placement placementOfTable() {
        return Placement.in(catalog.rows(), table.id());
    }

    private String name() {
        return "partition '" + directory.layout().format().nameOf(prefix) + "' of " + table.name();
    }
}
