package io.capstan.sql.table.write;

import io.capstan.core.Bytes;
import io.capstan.core.Invariant;
import java.util.List;
import java.util.Optional;

/// The other nodes, as a session reaches them with the tasks of an index build.
public interface BuildNodes {
    /// For a session without a cluster.
    BuildNodes NONE =
            new BuildNodes() {
                @Override
                public List<String> alive() {
                    return List.of();
                }

                @Override
                public Call start(String node, Bytes task) {
                    throw Invariant.violation("there is no node %s", node);
                }
            };

    /// A task that was sent. It may still run after the call has ended without an answer.
    interface Call {
        /// True at the latest after [BuildTask#LIFETIME].
        boolean hasEnded();

        /// The encoded [BuildTask.Result]; empty after any failure.
        Optional<Bytes> answer();
    }

    /// Their names, without that of the session's own node.
    List<String> alive();

    /// Sends an encoded [BuildTask], and does not wait.
    Call start(String node, Bytes task);
}
