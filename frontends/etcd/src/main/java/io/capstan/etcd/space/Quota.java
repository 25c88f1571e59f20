package io.capstan.etcd.space;

import io.capstan.client.Promise;
import io.capstan.client.Promise.Nothing;
import io.capstan.core.Bytes;
import io.capstan.etcd.call.Call;
import io.capstan.etcd.call.Keyspace;
import io.capstan.etcd.keyspace.Answer;
import io.capstan.etcd.keyspace.Step;
import io.capstan.etcd.message.Cluster;
import io.capstan.etcd.message.EtcdError;
import java.util.List;

/// Refuses a write that would take the history beyond its quota, and raises the alarm `NOSPACE`,
/// which stops such writes on all nodes until it is disarmed.
///
/// As in etcd, the node checks before it proposes, so no replica's result depends on a setting.
/// Writes that are under way at the same time can exceed the quota.
public final class Quota {
    /// After passing on this fraction of the free space, the node reads the size again.
    private static final int CREDIT_DIVISOR = 16;

    /// About what a change takes in the history besides its key and value.
    private static final int CHANGE_BYTES = 48;

    private final Keyspace keyspace;
    private final long limitBytes;
    private long creditBytes;

    public Quota(Keyspace keyspace, SpaceLimits limits) {
        this.keyspace = keyspace;
        limitBytes = limits.quotaBytes();
    }

    void measured(long usedBytes) {
        creditBytes = (limitBytes - usedBytes) / CREDIT_DIVISOR;
    }

    /// Fails unless there is space for the write.
    public Promise<Nothing> admit(Call call, int requestBytes) {
        long bytes = (long) CHANGE_BYTES + requestBytes;
        creditBytes -= bytes;
        if (limitBytes == 0 || creditBytes >= 0) return Promise.done();
        return call.require(keyspace.run(call, Step.SUMMARY, Bytes.EMPTY))
                .then(answer -> {
                    Answer.Summary summary = answer.as(Answer.Summary.class);
                    measured(summary.bytes() + bytes);
                    return summary.bytes() + bytes <= limitBytes
                            ? Promise.done()
                            : refuse(call, summary.alarms());
                });
    }

    private Promise<Nothing> refuse(Call call, List<Cluster.Alarm> raised) {
        if (raised.stream().anyMatch(each -> each.alarm() == Cluster.AlarmType.NOSPACE))
            throw EtcdError.NO_SPACE.exception();
        var alarm =
                new Cluster.AlarmRequest(
                        Cluster.AlarmAction.ACTIVATE,
                        keyspace.node().view().self().value(),
                        Cluster.AlarmType.NOSPACE);
        return keyspace.run(call, Step.ALARM, alarm)
                .then(_ -> Promise.failed(EtcdError.NO_SPACE.exception()));
    }
}
