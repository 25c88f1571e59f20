package io.capstan.node.handshake;

import io.capstan.core.id.NodeId;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import java.util.ArrayList;
import java.util.List;

/// What a node remembers of the process that it accepts for a peer. `logPosition`: the last batch
/// that this process has reported as durable in its log.
record KnownProcess(
        NodeId node, String address, long incarnation, long processId, long logPosition) {
    /// The same process after a report, which may be late.
    KnownProcess advancedTo(long reportedIncarnation, long reportedPosition) {
        return new KnownProcess(
                node,
                address,
                Math.max(incarnation, reportedIncarnation),
                processId,
                Math.max(logPosition, reportedPosition));
    }

    void write(WireWriter out) {
        out.i64(node.value()).text(address).varint(incarnation).i64(processId).varint(logPosition);
    }

    static KnownProcess read(WireReader in) {
        return new KnownProcess(
                new NodeId(in.i64()), in.text(), in.varint(), in.i64(), in.varint());
    }

    static void writeAll(List<KnownProcess> processes, WireWriter out) {
        out.varint(processes.size());
        for (KnownProcess process : processes) process.write(out);
    }

    static List<KnownProcess> readAll(WireReader in) {
        List<KnownProcess> processes = new ArrayList<>();
        for (int left = in.count(); left > 0; left--) processes.add(read(in));
        return processes;
    }
}
