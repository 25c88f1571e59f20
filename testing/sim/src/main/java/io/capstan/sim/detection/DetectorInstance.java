package io.capstan.sim.detection;

import io.capstan.kernel.actor.Liveness;

/// One node's failure detector as the simulation sees it. Nodes are numbered from 1.
interface DetectorInstance<M> {
    /// How a detector acts on the simulation.
    interface DetectorOutput<M> {
        void send(int to, M message);

        /// From now on this detector considers the node alive, suspected or dead.
        void livenessChanged(int node, Liveness liveness);
    }

    /// Called every [DetectorSimulation#TICK_NANOS] while the node runs.
    void tick(long nowNanos);

    void received(int from, M message, long nowNanos);
}
