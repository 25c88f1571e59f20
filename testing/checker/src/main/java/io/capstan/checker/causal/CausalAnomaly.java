package io.capstan.checker.causal;

import java.util.List;

/// A pattern that a causally consistent history cannot contain, with the nodes that form it.
/// Bouajjani et al. (POPL 2017) call these "bad patterns".
sealed interface CausalAnomaly {
    /// A read found the initial value although a write to the key is causally before it.
    record WriteCOInitRead(int write, int read) implements CausalAnomaly {}

    /// A read found the first write although the second one lies causally between that write and
    /// the read.
    record WriteCORead(int first, int second, int read) implements CausalAnomaly {}

    /// A cycle of causal edges and of write orders that reads force.
    record CyclicCF(List<CycleStep> steps) implements CausalAnomaly {}

    /// A session read the initial value although the write comes first in every order that explains
    /// the session's reads.
    ///
    /// @param premises the nodes from which that order follows
    record WriteHBInitRead(int write, int read, List<Integer> premises) implements CausalAnomaly {}

    /// Like [CyclicCF], but for the order that explains the reads of one session.
    ///
    /// @param premises the nodes from which the forced orders follow
    record CyclicHB(List<CycleStep> steps, List<Integer> premises) implements CausalAnomaly {}

    /// A node of a cycle, with the reason why it comes before the next one.
    ///
    /// @param forcingRead the read that forces the order of the two writes, or [#CAUSAL_ORDER]
    record CycleStep(int node, int forcingRead) {
        /// The next node follows in the causal order.
        static final int CAUSAL_ORDER = -1;
    }
}
