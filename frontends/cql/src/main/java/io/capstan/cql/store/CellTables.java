package io.capstan.cql.store;

import io.capstan.core.Bytes;
import io.capstan.core.catalog.TableEntry;
import io.capstan.core.locality.Placement;
import io.capstan.core.policy.AlterRules;
import io.capstan.core.policy.PolicyCheck;
import io.capstan.core.policy.QuorumRules;
import io.capstan.core.request.AdminOperation;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.Outcome;
import io.capstan.core.shard.Member;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.serving.cluster.ClusterNode;
import io.capstan.serving.cluster.ClusterView;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/// Creates, alters and drops the tables of the cluster that hold CQL's rows, and the table with the
/// registers of each.
record CellTables(TableRequests requests) {
    /// A table has a shard for each node, within these bounds. They cannot split later.
    private static final int MIN_SHARDS = 3;

    private static final int MAX_SHARDS = 64;

    static final String REGISTERS_PREFIX = "cql-paxos.";

    /// The name of a table may have no room for a suffix.
    static String registersOf(String table) {
        return REGISTERS_PREFIX + Bytes.ofLong(Murmur3.token(Bytes.utf8(table))).hex();
    }

    private ClusterView view() {
        return requests.node().view();
    }

    void create(String name, Replication replication, Consumer<StoreOutcome> done) {
        SortedMap<String, String> options = spread(replication);
        options.put("conflict", "cells");
        ensure(name, options, _ -> done.accept(StoreOutcome.DONE), done);
    }

    /// The registers are made for the first conditional write, in the regions of the table.
    void withRegisters(
            TableEntry table, Consumer<TableEntry> ready, Consumer<StoreOutcome> failed) {
        String name = registersOf(table.name());
        Optional<TableEntry> known = view().table(name);
        if (known.isPresent()) {
            ready.accept(known.get());
            return;
        }
        SortedMap<String, Integer> regions = new TreeMap<>();
        for (ShardDescriptor shard : view().shards(table.id()))
            for (Member member : shard.holders())
                regions.put(requests.replicas().regionOf(member.node()), 1);
        SortedMap<String, String> options =
                spread(new Replication(table.policy().replicas(), regions));
        options.put("conflict", "lww");
        options.put("conditional", "on");
        ensure(name, options, ready, failed);
    }

    void ensure(
            String name,
            SortedMap<String, String> options,
            Consumer<TableEntry> ready,
            Consumer<StoreOutcome> failed) {
        requests.node()
                .cluster()
                .ensureTable(name, options, ready, outcome -> failed.accept(failure(outcome)));
    }

    /// A keyspace may ask for more replicas than there are nodes, and for regions without nodes.
    SortedMap<String, String> spread(Replication replication) {
        List<ClusterNode> all = view().nodes();
        List<ClusterNode> named =
                all.stream()
                        .filter(node ->
                                !node.locality().region().isEmpty()
                                        && replication
                                                        .byRegion()
                                                        .getOrDefault(node.locality().region(), 0)
                                                > 0)
                        .toList();
        int nodes = Math.max(1, named.isEmpty() ? all.size() : named.size());
        int replicas = Math.clamp(replication.replicas(), 1, nodes);
        SortedMap<String, String> options = new TreeMap<>();
        options.put("replication", QuorumRules.INSTANCE.name());
        options.put("partitioning", "prefix");
        options.put("replicas", Integer.toString(replicas));
        options.put("shards", Integer.toString(Math.clamp(nodes, MIN_SHARDS, MAX_SHARDS)));
        if (!named.isEmpty() && named.size() < all.size())
            options.put(
                    Placement.PLACES,
                    named.stream()
                            .map(node -> "region=" + node.locality().region())
                            .distinct()
                            .sorted()
                            .collect(Collectors.joining(",")));
        return options;
    }

    void alter(String name, Replication replication, Consumer<StoreOutcome> done) {
        SortedMap<String, String> wanted = spread(replication);
        requests.withTable(
                name,
                table ->
                        alter(
                                table,
                                wanted,
                                altered -> {
                                    Optional<TableEntry> registers =
                                            view().table(registersOf(name));
                                    if (altered instanceof StoreOutcome.Done
                                            && registers.isPresent())
                                        alter(registers.get(), wanted, done);
                                    else done.accept(altered);
                                }),
                done);
    }

    /// Fewer replicas must fit the new places before those are set, and more need the places first.
    void alter(TableEntry table, SortedMap<String, String> wanted, Consumer<StoreOutcome> done) {
        String replicas = wanted.getOrDefault("replicas", "1");
        List<AdminOperation.ClusterAdminOperation> steps = new ArrayList<>();
        if (view().nodes().stream().anyMatch(node -> !node.locality().region().isEmpty()))
            steps.add(
                    new AdminOperation.PlaceTable(
                            table.name(),
                            new TreeMap<>(
                                    Collections.singletonMap(
                                            Placement.PLACES,
                                            wanted.getOrDefault(Placement.PLACES, "none")))));
        int growth = Integer.parseInt(replicas) - table.policy().replicas();
        if (growth != 0) {
            PolicyCheck check =
                    AlterRules.apply(
                            table.policy(), Collections.singletonMap("replicas", replicas));
            if (!(check instanceof PolicyCheck.Accepted accepted)) {
                done.accept(new StoreOutcome.Invalid(check.toString()));
                return;
            }
            steps.add(
                    growth > 0 ? steps.size() : 0,
                    new AdminOperation.AlterTable(table.name(), table.policy(), accepted.policy()));
        }
        administer(steps.iterator(), done);
    }

    void drop(String name, Consumer<StoreOutcome> done) {
        List<AdminOperation.ClusterAdminOperation> steps =
                new ArrayList<>(List.of(new AdminOperation.DropTable(name)));
        view().table(registersOf(name))
                .ifPresent(registers ->
                        steps.add(
                                new AdminOperation.DropTableWithId(
                                        registers.id(), registers.name())));
        administer(steps.iterator(), done);
    }

    private void administer(
            Iterator<AdminOperation.ClusterAdminOperation> steps, Consumer<StoreOutcome> done) {
        if (!steps.hasNext()) {
            done.accept(StoreOutcome.DONE);
            return;
        }
        requests.node()
                .cluster()
                .administer(
                        steps.next(),
                        outcome -> {
                            boolean isGone =
                                    outcome instanceof Outcome.Refused refused
                                            && refused.code() == ErrorCode.UNKNOWN_TABLE;
                            if (outcome instanceof Outcome.Done || isGone) administer(steps, done);
                            else done.accept(failure(outcome));
                        });
    }

    private static StoreOutcome failure(Outcome outcome) {
        if (!(outcome instanceof Outcome.Refused(ErrorCode code, String message)))
            return new StoreOutcome.Timeout(
                    Level.QUORUM,
                    0,
                    1,
                    StoreOutcome.Step.SIMPLE,
                    outcome instanceof Outcome.Unknown(String why) ? why : outcome.toString());
        return code.retry() == ErrorCode.Retry.SAFE
                ? new StoreOutcome.Overloaded(message)
                : new StoreOutcome.Invalid(message);
    }
}
