package io.capstan.node.catalog;

import io.capstan.core.Bytes;
import io.capstan.core.Invariant;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.consistency.ReadPosition;
import io.capstan.core.consistency.SessionToken;
import io.capstan.core.id.ClientId;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.RequestId;
import io.capstan.core.id.ShardId;
import io.capstan.core.id.TableId;
import io.capstan.core.request.AdminOperation;
import io.capstan.core.request.Command;
import io.capstan.core.request.Condition;
import io.capstan.core.request.Mutation;
import io.capstan.core.request.Operation;
import io.capstan.core.request.Query;
import io.capstan.core.request.Request;
import io.capstan.core.request.RequestTag;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.core.time.HybridTime;
import io.capstan.core.trace.TraceContext;
import io.capstan.kernel.time.CurrentTime;
import java.util.List;
import java.util.TreeSet;
import java.util.function.Function;

/// Creates and numbers the node's own requests to the system table, and to shards about their
/// members, as one client session that begins with the node.
public final class SystemTableRequests {
    /// After this time a call counts as unknown, in milliseconds.
    static final long TIMEOUT_MILLIS = 5_000;

    /// The same for a member change.
    public static final long MEMBER_CHANGE_TIMEOUT_MILLIS = 20_000;

    /// The most calls in progress; callers stay far below.
    static final int MAX_PENDING = 200;

    private final NodeId self;
    private final ClientId client;
    private final TreeSet<Long> pending = new TreeSet<>();
    private long last;

    public SystemTableRequests(NodeId self, ClientId client) {
        this.self = self;
        this.client = client;
    }

    public boolean hasRoom() {
        return pending.size() < MAX_PENDING;
    }

    public Request change(CurrentTime now, List<Condition> conditions, List<Mutation> mutations) {
        return change(tag(now), conditions, mutations);
    }

    /// A change for a client, which has no effect after the expiry of the client's request.
    public Request changeBefore(
            HybridTime expiry,
            CurrentTime now,
            List<Condition> conditions,
            List<Mutation> mutations) {
        long left = Math.min(TIMEOUT_MILLIS, expiry.millis() - now.hybrid().millis());
        return change(tag(now, left), conditions, mutations);
    }

    private Request change(RequestTag tag, List<Condition> conditions, List<Mutation> mutations) {
        return request(
                tag,
                Consistency.LINEARIZABLE,
                SessionToken.NONE,
                new Command.ConditionalWrite(tag, conditions, mutations));
    }

    /// Reads the newest state.
    Request read(CurrentTime now, Query query) {
        return request(tag(now), Consistency.LINEARIZABLE, SessionToken.NONE, query);
    }

    /// Reads a state at or past this index of the system group's log, from any replica.
    ///
    /// A token covers a position by its time as well: any replica whose closed time has passed it
    /// may answer. The peer that reported the index also reported its clock, so the entry's stamp
    /// is not after `now`.
    Request readAtLeast(CurrentTime now, Query query, long index) {
        SessionToken token =
                SessionToken.NONE.advance(
                        ShardId.SYSTEM, ReadPosition.atIndex(index, now.hybrid()), now.hybrid());
        return request(tag(now), Consistency.READ_YOUR_WRITES, token, query);
    }

    /// Asks a shard to change its members. That can take as long as filling a replica from a
    /// snapshot. If it is not done in time, it is requested again and continues where it was.
    public Request changeMembers(
            CurrentTime now, ShardDescriptor shard, AdminOperation.ChangeMembers change) {
        return toShard(tag(now, MEMBER_CHANGE_TIMEOUT_MILLIS), shard, change);
    }

    /// Sends a step of a job to a shard.
    public Request toShard(CurrentTime now, ShardDescriptor shard, Operation operation) {
        return toShard(tag(now), shard, operation);
    }

    /// For an operation that carries its own tag.
    public Request toShard(
            CurrentTime now,
            long patienceMillis,
            ShardDescriptor shard,
            Function<RequestTag, Operation> operation) {
        RequestTag tag = tag(now, patienceMillis);
        return toShard(tag, shard, operation.apply(tag));
    }

    /// Whether calls that can wait leave enough room for the others.
    public boolean hasSpareRoom() {
        return pending.size() < MAX_PENDING / 2;
    }

    private Request toShard(RequestTag tag, ShardDescriptor shard, Operation operation) {
        return new Request(
                tag,
                self,
                shard.table(),
                shard.shard(),
                shard.epoch(),
                Consistency.LINEARIZABLE,
                SessionToken.NONE,
                TraceContext.NONE,
                operation);
    }

    /// The call has been answered.
    public void answered(RequestId id) {
        pending.remove(id.number());
    }

    private RequestTag tag(CurrentTime now) {
        return tag(now, TIMEOUT_MILLIS);
    }

    private RequestTag tag(CurrentTime now, long patienceMillis) {
        Invariant.check(hasRoom(), "%s calls to the system table under way", pending.size());
        pending.add(++last);
        return new RequestTag(
                new RequestId(client, last),
                pending.first(),
                now.hybrid().plusMillis(patienceMillis));
    }

    private Request request(
            RequestTag tag, Consistency level, SessionToken token, Operation operation) {
        return new Request(
                tag,
                self,
                TableId.SYSTEM,
                ShardId.SYSTEM,
                0,
                level,
                token,
                TraceContext.NONE,
                operation);
    }

    /// The condition that a row still is as this node knows it.
    public static Condition unchanged(Catalog catalog, Bytes key) {
        return catalog.row(key)
                .<Condition>map(value -> new Condition.ValueIs(key, value))
                .orElseGet(() -> new Condition.Absent(key));
    }
}
