package io.capstan.core.request;

import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.ReplicaId;
import io.capstan.core.shard.Member;
import java.util.List;

/// The name that [AdminOperation] had at first; programs that use it go on working.
///
/// @deprecated use [AdminOperation]
@Deprecated
public sealed interface Administer extends Ask {
    /// The same under its present name.
    AdminOperation toAdminOperation();

    record ChangeMembers(long expectedEpoch, List<MemberChange> changes) implements Administer {
        public ChangeMembers {
            changes = List.copyOf(changes);
        }

        @Override
        public AdminOperation toAdminOperation() {
            return new AdminOperation.ChangeMembers(
                    expectedEpoch, changes.stream().map(MemberChange::toPresent).toList());
        }
    }

    record TransferLeadership(ReplicaId to) implements Administer {
        @Override
        public AdminOperation toAdminOperation() {
            return new AdminOperation.TransferLeadership(to);
        }
    }

    /// [AdminOperation.ClusterAdminOperation].
    sealed interface OfCluster extends Administer {}

    record CreateTable(String name, TablePolicy policy, boolean levelNamed) implements OfCluster {
        public CreateTable(String name, TablePolicy policy) {
            this(name, policy, true);
        }

        @Override
        public AdminOperation.CreateTable toAdminOperation() {
            return new AdminOperation.CreateTable(name, policy, levelNamed);
        }
    }

    record DropTable(String name) implements OfCluster {
        @Override
        public AdminOperation toAdminOperation() {
            return new AdminOperation.DropTable(name);
        }
    }

    record ReplaceNode(NodeId node, NodeId replacement) implements OfCluster {
        @Override
        public AdminOperation toAdminOperation() {
            return new AdminOperation.ReplaceNode(node, replacement);
        }
    }

    record RemoveNode(NodeId node) implements OfCluster {
        @Override
        public AdminOperation toAdminOperation() {
            return new AdminOperation.RemoveNode(node);
        }
    }

    /// [AdminOperation.MemberChange].
    sealed interface MemberChange {
        ReplicaId replica();

        /// The same under its present name.
        default AdminOperation.MemberChange toPresent() {
            return switch (this) {
                case AddVoter(Member member) -> new AdminOperation.MemberChange.AddVoter(member);
                case AddLearner(Member member) ->
                        new AdminOperation.MemberChange.AddLearner(member);
                case Remove(ReplicaId replica) -> new AdminOperation.MemberChange.Remove(replica);
                case GiveUp(ReplicaId replica) ->
                        new AdminOperation.MemberChange.RemoveLost(replica);
            };
        }

        record AddVoter(Member member) implements MemberChange {
            @Override
            public ReplicaId replica() {
                return member.replica();
            }
        }

        record AddLearner(Member member) implements MemberChange {
            @Override
            public ReplicaId replica() {
                return member.replica();
            }
        }

        record Remove(ReplicaId replica) implements MemberChange {}

        record GiveUp(ReplicaId replica) implements MemberChange {}
    }
}
