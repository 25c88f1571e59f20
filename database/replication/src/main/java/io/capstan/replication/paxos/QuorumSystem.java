package io.capstan.replication.paxos;

import io.capstan.core.id.ReplicaId;
import io.capstan.core.shard.Configuration;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;

/// The quorums of both phases, for any set of voters: while replicas move, a shard may have more or
/// fewer than its policy says. All replicas must agree on phase two, so that cannot be altered.
///
/// Invariant: each quorum of phase one shares a voter with each quorum of phase two.
///
/// Howard, Malkhi, Spiegelman, "Flexible Paxos: Quorum Intersection Revisited" (2016), section 4.
sealed interface QuorumSystem {
    ThresholdQuorum phaseOne(SortedSet<ReplicaId> voters);

    ThresholdQuorum phaseTwo(SortedSet<ReplicaId> voters);

    /// Any `one` and any `two` voters. Phase one grows as far as it must to meet phase two, which
    /// is all that [#AUTO] asks for.
    record Sizes(int one, int two) implements QuorumSystem {
        static final int MAJORITY = -1;
        static final int AUTO = 0;
        static final Sizes MAJORITIES = new Sizes(MAJORITY, MAJORITY);

        int phaseOneSize(int voters) {
            return Math.max(resolve(one, voters), voters - phaseTwoSize(voters) + 1);
        }

        int phaseTwoSize(int voters) {
            return resolve(two, voters);
        }

        static int resolve(int size, int voters) {
            return size == MAJORITY ? voters / 2 + 1 : Math.min(size, voters);
        }

        @Override
        public ThresholdQuorum phaseOne(SortedSet<ReplicaId> voters) {
            return ThresholdQuorum.ofReplicas(phaseOneSize(voters.size()), voters);
        }

        @Override
        public ThresholdQuorum phaseTwo(SortedSet<ReplicaId> voters) {
            return ThresholdQuorum.ofReplicas(phaseTwoSize(voters.size()), voters);
        }
    }

    /// The voters fill the rows of a grid in the order of their ids. Phase one needs one voter of
    /// every column, and phase two all of one column. Voters that do not fill two or more rows
    /// exactly use majorities.
    record Grid(int columns) implements QuorumSystem {
        boolean fits(int voters) {
            return voters % columns == 0 && voters >= 2 * columns;
        }

        @Override
        public ThresholdQuorum phaseOne(SortedSet<ReplicaId> voters) {
            if (!fits(voters.size())) return Sizes.MAJORITIES.phaseOne(voters);
            return ThresholdQuorum.ofGroups(columns, columnsOf(voters, 1));
        }

        @Override
        public ThresholdQuorum phaseTwo(SortedSet<ReplicaId> voters) {
            if (!fits(voters.size())) return Sizes.MAJORITIES.phaseTwo(voters);
            return ThresholdQuorum.ofGroups(1, columnsOf(voters, voters.size() / columns));
        }

        private List<ThresholdQuorum> columnsOf(SortedSet<ReplicaId> voters, int neededInEach) {
            List<ReplicaId> cells = List.copyOf(voters);
            List<ThresholdQuorum> all = new ArrayList<>();
            for (int column = 0; column < columns; column++) {
                List<ReplicaId> members = new ArrayList<>();
                for (int cell = column; cell < cells.size(); cell += columns)
                    members.add(cells.get(cell));
                all.add(ThresholdQuorum.ofReplicas(neededInEach, members));
            }
            return all;
        }
    }

    /// Who chooses a slot. While the voters change, the old and the new ones both do.
    default ThresholdQuorum toChoose(Configuration configuration) {
        ThresholdQuorum incoming = phaseTwo(configuration.voters());
        return configuration.isJoint()
                ? ThresholdQuorum.both(incoming, phaseTwo(configuration.outgoing()))
                : incoming;
    }

    /// Who can win a ballot and then choose slots.
    default ThresholdQuorum toLead(Configuration configuration) {
        ThresholdQuorum incoming = bothPhases(configuration.voters());
        return configuration.isJoint()
                ? ThresholdQuorum.both(incoming, bothPhases(configuration.outgoing()))
                : incoming;
    }

    /// Whose promises win a ballot. Two quorums of phase one need not meet, so the promises must
    /// contain one of phase two as well; the leader needs that anyway. Then no ballot has two
    /// winners, although ballots are plain numbers.
    default ThresholdQuorum bothPhases(SortedSet<ReplicaId> voters) {
        return ThresholdQuorum.both(phaseOne(voters), phaseTwo(voters));
    }
}
