package io.capstan.sim.simulation;

import io.capstan.sim.swarm.OperatorChoice;

/// Somebody who changes the cluster of a run. It may use the last places of the world, one for each
/// node.
public interface Operator {
    interface Plan extends OperatorChoice {
        /// It must run `forgetReplicas` before nodes start whose logs do not continue the earlier
        /// ones.
        Operator newOperator(ExternalWorkload.Run run, Runnable forgetReplicas);
    }

    enum Stage {
        /// It begins without a node, and ends with one in every place.
        BEFORE_WORKLOAD,
        /// Faults occur, and the workload's laws must hold.
        DURING_WORKLOAD,
        /// The workload has been checked, so its history may be broken.
        AFTER_WORKLOAD
    }

    void begin(Stage stage, Runnable whenDone);

    /// Releases what it holds, however the run has ended.
    void close();
}
