package io.capstan.etcd.keyspace;

import io.capstan.core.Bytes;
import io.capstan.etcd.message.Cluster;
import io.capstan.etcd.message.Field;
import io.capstan.etcd.message.KeyValue;
import io.capstan.etcd.message.Keys;
import io.capstan.etcd.message.Protobuf;
import io.capstan.etcd.message.Status;
import io.capstan.etcd.message.Watch;
import java.util.List;

/// The output of the keyspace's program, in protobuf.
///
/// @param revision the current one
/// @param body the answer to the client, without its header; or the [Status] of a failure
public record Answer(Kind kind, long revision, Bytes body) {
    public enum Kind {
        DONE,
        FAILED,
        /// Other work comes first, and this step had no effect but to advance it. Send it again.
        BUSY,
        /// The deletion has begun, and will be complete with the next revision.
        OPENED,
        /// The range must be read in pages.
        TOO_LARGE
    }

    public static Answer failed(Status status) {
        return new Answer(Kind.FAILED, 0, Protobuf.encode(status));
    }

    public boolean isDone() {
        return kind == Kind.DONE;
    }

    public Status status() {
        return kind == Kind.FAILED ? as(Status.class) : Status.OK;
    }

    public <M extends Record> M as(Class<M> type) {
        return Protobuf.decode(type, body);
    }

    /// The answer to [Step#SUMMARY].
    public record Summary(
            long compacted, long bytes, List<Cluster.Alarm> alarms, boolean isUpgraded) {}

    /// The answer to [Step#PAGE].
    ///
    /// @param next if it has ended after examining many rows, the key at which to go on
    public record Page(
            @Field(number = 2) List<KeyValue> kvs, boolean more, @Field(number = 5) Bytes next) {
        /// The first key of the next page, if there are `more`.
        public Bytes rest() {
            return next.isEmpty() ? kvs.getLast().key().concat(Keys.ZERO) : next;
        }
    }

    /// Asks [Step#TIME_TO_LIVE] for about `pageBytes` of keys from `first` on; 0 for all. A replica
    /// of an earlier release knows only the first two fields, and gives all.
    public record LeaseRequest(long id, boolean keys, Bytes first, int pageBytes) {}

    /// The fields of etcd's answer, and whether `more` keys may follow.
    public record LeasePage(
            @Field(number = 2) long id,
            long ttl,
            long grantedTtl,
            List<Bytes> keys,
            boolean more) {}

    /// Asks for the changes of some keys from a place on. If it `waits`, the program has no output
    /// until the history reaches that place.
    public record ChangesRequest(Place from, Keys keys, boolean wantsPrevious, boolean waits) {}

    /// The changes before `next`, which can lie inside a revision. If the history no longer has
    /// them, `compacted` is not 0 and says where it begins.
    public record Changes(long compacted, Place next, List<Watch.Event> events) {}
}
