package io.capstan.sim.scenario;

import io.capstan.core.Bytes;
import io.capstan.core.catalog.CatalogKeys;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.id.ShardId;
import io.capstan.core.id.TableId;
import io.capstan.core.request.AdminOperation;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Operation;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Query;
import io.capstan.core.request.Result;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.core.wire.ShardDescriptorCodec;
import io.capstan.recording.scenario.ScenarioRequest;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;

/// The commands of a scenario that split and merge the shards of its table.
final class BoundsSteps {
    private static final Duration PATIENCE = Duration.ofSeconds(20);
    private static final long POLL_NANOS = 100_000_000L;
    private static final int MAX_POLLS = 200;

    private final ScenarioWorld world;
    private final ShardView shard;
    private final ClientSteps clients;

    BoundsSteps(ScenarioWorld world, ShardView shard, ClientSteps clients) {
        this.world = world;
        this.shard = shard;
        this.clients = clients;
    }

    List<String> split(String key) {
        return change(new AdminOperation.SplitTable(shard.table(), Bytes.utf8(key)));
    }

    /// Merges the first two shards.
    List<String> merge() {
        ShardDescriptor left = inCatalog().getFirst();
        return change(
                new AdminOperation.MergeShards(left.table(), left.shard(), left.range().until()));
    }

    List<String> shards() {
        return inCatalog().stream().map(each -> each.shard() + " " + each.range()).toList();
    }

    /// Waits until the catalog shows the change.
    private List<String> change(AdminOperation operation) {
        List<String> before = shards();
        NodeOutcome outcome = ask(ShardId.NONE, operation);
        if (!(outcome instanceof Outcome.Done))
            return List.of(ScenarioRequest.formatOutcome(outcome));
        for (int poll = 0; poll < MAX_POLLS && shards().equals(before); poll++)
            world.pass(POLL_NANOS);
        return shards();
    }

    private List<ShardDescriptor> inCatalog() {
        Bytes prefix = CatalogKeys.SHARDS;
        NodeOutcome outcome =
                ask(
                        ShardId.SYSTEM,
                        new Query.Scan(prefix, prefix.prefixEnd(), Query.MAX_ROWS, Bytes.EMPTY));
        if (!(outcome instanceof Outcome.Done done)
                || !(done.result() instanceof Result.Rows found))
            throw new IllegalArgumentException("the catalog cannot be read");
        return found.rows().stream()
                .map(row -> ShardDescriptorCodec.INSTANCE.decode(row.value()))
                .filter(each -> each.table().equals(shard.table()))
                .sorted(Comparator.comparing(each -> each.range().from()))
                .toList();
    }

    private NodeOutcome ask(ShardId named, Operation operation) {
        return clients.await(
                "", TableId.SYSTEM, named, Consistency.LINEARIZABLE, operation, PATIENCE);
    }
}
