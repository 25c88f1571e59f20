package io.capstan.node.handshake;

import io.capstan.core.id.NodeId;
import java.util.Comparator;

/// What a process says about itself in every handshake message.
record ProcessIntroduction(NodeId node, String address, StartStage stage, StartHistory history) {
    private static final Comparator<ProcessIntroduction> PRECEDENCE =
            Comparator.comparing(ProcessIntroduction::stage)
                    .thenComparingLong(ProcessIntroduction::incarnation)
                    .thenComparingLong(ProcessIntroduction::processId);

    long processId() {
        return history.latest().processId();
    }

    long incarnation() {
        return history.latest().incarnation();
    }

    /// Whether this process must end because `other` runs as the same node. A process only rises in
    /// this order, so two of them never both end, however old their news of each other is.
    boolean yieldsTo(ProcessIntroduction other) {
        return PRECEDENCE.compare(this, other) < 0;
    }

    KnownProcess asKnownProcess() {
        return new KnownProcess(
                node, address, incarnation(), processId(), history.latest().logPosition());
    }
}
