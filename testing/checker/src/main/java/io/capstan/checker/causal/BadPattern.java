package io.capstan.checker.causal;

import java.util.List;

/// A pattern that a causally consistent history cannot contain, with the nodes that form it.
sealed interface BadPattern {
    /// A read found the initial value although a write to the key is causally before it.
    record WriteCOInitRead(int write, int read) implements BadPattern {}

    /// A read found the first write although the second one lies causally between that write and
    /// the read.
    record WriteCORead(int first, int second, int read) implements BadPattern {}

    /// A cycle of causal edges and of write orders that reads force.
    record CyclicCF(List<CycleStep> steps) implements BadPattern {}

    /// A session read the initial value although the write comes first in every order that explains
    /// the session's reads.
    ///
    /// @param premises the nodes from which that order follows
    record WriteHBInitRead(int write, int read, List<Integer> premises) implements BadPattern {}

    /// Like [CyclicCF], but for the order that explains the reads of one session.
    ///
    /// @param premises the nodes from which the forced orders follow
    record CyclicHB(List<CycleStep> steps, List<Integer> premises) implements BadPattern {}

    /// A node of a cycle, with the reason why it comes before the next one.
    ///
    /// @param forcingRead the read that forces the order of the two writes, or [#CAUSAL_ORDER]
    record CycleStep(int node, int forcingRead) {
        /// The next node follows in the causal order.
        static final int CAUSAL_ORDER = -1;
    }
}
