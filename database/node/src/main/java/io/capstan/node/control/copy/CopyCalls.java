package io.capstan.node.control.copy;

import io.capstan.core.catalog.TableEntry;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.consistency.SessionToken;
import io.capstan.core.consistency.TableProtocol;
import io.capstan.core.consistency.Trait;
import io.capstan.core.id.ClientId;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.RequestId;
import io.capstan.core.id.ShardId;
import io.capstan.core.id.TableId;
import io.capstan.core.quorum.ReplicaCount;
import io.capstan.core.request.Command;
import io.capstan.core.request.FeedPoll;
import io.capstan.core.request.Mutation;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Operation;
import io.capstan.core.request.Request;
import io.capstan.core.request.RequestTag;
import io.capstan.core.time.HybridTime;
import io.capstan.core.trace.TraceContext;
import io.capstan.kernel.actor.Outbox;
import io.capstan.kernel.time.CurrentTime;
import io.capstan.node.catalog.NoMessage;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;

/// The requests of this node's copies, as one client session that begins with the node.
final class CopyCalls {

    private final NodeId self;
    private final ClientId client;
    private final TreeMap<Long, BiConsumer<CurrentTime, NodeOutcome>> pending = new TreeMap<>();
    private final TreeSet<Long> writes = new TreeSet<>();
    private final List<Request> unsent = new ArrayList<>();
    private long last;

    CopyCalls(NodeId self, ClientId client) {
        this.self = self;
        this.client = client;
    }

    /// A number that no other process uses.
    long uniqueNumber() {
        return client.value() + ++last;
    }

    void poll(
            TableId table,
            FeedPoll poll,
            HybridTime expiry,
            BiConsumer<CurrentTime, NodeOutcome> then) {
        var tag = new RequestTag(new RequestId(client, ++last), 0, expiry);
        add(tag, table, ShardId.NONE, ReplicaCount.AS_TABLE, poll, then);
    }

    /// Without a leader, every replica must hold the write: nothing else would tell a later read
    /// that a replica lacks it. Of two writes to a row the later one has the later time.
    void write(
            TableEntry table,
            ShardId shard,
            List<Mutation> rows,
            HybridTime now,
            HybridTime expiry,
            BiConsumer<CurrentTime, NodeOutcome> then) {
        writes.add(++last);
        var tag = new RequestTag(new RequestId(client, last), writes.first(), now, true, expiry);
        ReplicaCount count =
                TableProtocol.of(table.policy()).has(Trait.ONE_ORDER)
                        ? ReplicaCount.AS_TABLE
                        : ReplicaCount.ALL;
        add(
                tag,
                table.id(),
                shard,
                count,
                new Command.ConditionalWrite(tag, List.of(), rows),
                then);
    }

    private void add(
            RequestTag tag,
            TableId table,
            ShardId shard,
            ReplicaCount count,
            Operation operation,
            BiConsumer<CurrentTime, NodeOutcome> then) {
        pending.put(tag.id().number(), then);
        unsent.add(
                new Request(
                        tag,
                        self,
                        table,
                        shard,
                        0,
                        Consistency.LINEARIZABLE,
                        count,
                        SessionToken.NONE,
                        TraceContext.NONE,
                        operation));
    }

    void send(Outbox<NoMessage> out) {
        unsent.forEach(out::call);
        unsent.clear();
    }

    /// Returns whether the call was one of these.
    boolean answered(CurrentTime now, RequestId call, NodeOutcome outcome) {
        BiConsumer<CurrentTime, NodeOutcome> then =
                call.client().equals(client) ? pending.remove(call.number()) : null;
        if (then == null) return false;
        writes.remove(call.number());
        then.accept(now, outcome);
        return true;
    }
}
