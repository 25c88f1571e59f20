package io.capstan.kafka.group;

import io.capstan.client.Promise.Nothing;
import io.capstan.core.Bytes;
import io.capstan.kafka.program.Code;
import io.capstan.kafka.program.Rejection;
import io.capstan.kafka.program.Slot;
import io.capstan.kafka.program.Step;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// The steps on the members of a [Group]. No step waits: the gateway repeats [View] after each
/// change.
public final class GroupSteps {
    /// One query lists no more groups.
    private static final int MAX_LISTED = 256;

    private GroupSteps() {}

    /// How a join goes on.
    ///
    /// @param generation the first one that answers the member; 0 if it must ask again with its id
    /// @param replaced the former id of a static member that has come back without a rebalance
    public record Admission(int generation, Optional<String> replaced) {}

    /// Adds a member, or notes that it has joined again.
    ///
    /// @param isNew whether the gateway has just chosen the member's id
    /// @param confirmsId whether a new dynamic member must ask again, so that a lost answer adds
    ///   none
    @Step.Kind(number = 40, mode = Step.Mode.FREEING)
    public record Join(
            String group,
            String protocolType,
            Member member,
            List<Bytes> metadata,
            boolean isNew,
            boolean confirmsId,
            int delayMillis)
            implements Step<Admission> {
        @Override
        public Admission run(Slot slot) {
            Group joined =
                    isNew
                            ? Group.find(slot, group).orElse(Group.empty(slot, group))
                            : Group.of(slot, group);
            joined.requireFits(protocolType, member);
            Admission admission = admit(joined);
            joined.save();
            return admission;
        }

        private Admission admit(Group joined) {
            Optional<String> instance = member.name().instance();
            if (isNew && confirmsId && instance.isEmpty()) {
                joined.renewSession(member);
                return new Admission(0, Optional.empty());
            }
            Optional<Member> former =
                    isNew || (instance.isEmpty() && joined.isExpected(member.id()))
                            ? joined.withInstance(instance)
                            : Optional.of(joined.member(member.name()));
            if (former.isPresent() && !isNew && needsNoRebalance(joined, former.get())) {
                joined.renewSession(former.get());
                return new Admission(joined.generation, Optional.empty());
            }
            joined.protocolType = protocolType;
            MemberName name = former.filter(_ -> !isNew).map(Member::name).orElse(member.name());
            joined.put(
                    former,
                    new Member(
                            name,
                            member.client(),
                            member.host(),
                            member.sessionMillis(),
                            member.rebalanceMillis(),
                            member.protocols(),
                            member.metadataBytes(),
                            former.filter(Member::hasAnswered).isPresent()),
                    metadata);
            if (former.isPresent()
                    && isNew
                    && joined.phase == Phase.STABLE
                    && joined.preferredProtocol().equals(joined.protocol))
                return new Admission(joined.generation, former.map(Member::id));
            int next = joined.generation + 1;
            joined.beginJoining(former.isEmpty() ? delayMillis : 0);
            joined.noteAnswer(member.id());
            joined.endJoiningIfAllHave();
            return new Admission(next, Optional.empty());
        }

        /// The leader of a stable group joins to assign anew.
        private boolean needsNoRebalance(Group joined, Member former) {
            return (joined.phase == Phase.ASSIGNING
                            || (joined.phase == Phase.STABLE && !joined.leader.equals(former.id())))
                    && former.protocols().equals(member.protocols())
                    && joined.metadataOf(former).equals(metadata);
        }

        @Override
        public int bytes() {
            return member.metadataBytes();
        }
    }

    public record Assignment(String memberId, Bytes bytes) {}

    @Step.Kind(number = 41, mode = Step.Mode.FREEING)
    public record Sync(
            String group,
            MemberName name,
            int generation,
            Optional<String> protocolType,
            Optional<String> protocol,
            List<Assignment> assignments)
            implements Step<Nothing> {
        @Override
        public Nothing run(Slot slot) {
            Group synced = Group.of(slot, group);
            Member member = synced.member(name, generation);
            Code.INCONSISTENT_GROUP_PROTOCOL.unless(
                    protocolType.stream().allMatch(synced.protocolType::equals)
                            && protocol.stream().allMatch(synced.protocol::equals));
            Code.REBALANCE_IN_PROGRESS.unless(synced.phase != Phase.JOINING);
            Map<String, Bytes> byMember = new TreeMap<>();
            for (Assignment each : assignments) byMember.put(each.memberId, each.bytes);
            synced.sync(member, byMember);
            synced.save();
            return Nothing.NOTHING;
        }

        @Override
        public int bytes() {
            return assignments.stream()
                    .mapToInt(each -> each.memberId.length() + each.bytes.length())
                    .sum();
        }
    }

    @Step.Kind(number = 42, mode = Step.Mode.ESSENTIAL)
    public record Heartbeat(String group, MemberName name, int generation) implements Step<Phase> {
        @Override
        public Phase run(Slot slot) {
            Group its = Group.of(slot, group);
            its.renewSession(its.member(name, generation));
            return its.phase;
        }
    }

    /// An administrator names a static member by its instance alone.
    @Step.Kind(number = 43, mode = Step.Mode.FREEING)
    public record Leave(String group, List<MemberName> names) implements Step<List<Code>> {
        @Override
        public List<Code> run(Slot slot) {
            Group left = Group.of(slot, group);
            List<Member> gone = new ArrayList<>();
            List<Code> codes = new ArrayList<>();
            for (MemberName name : names) codes.add(leave(left, name, gone));
            left.remove(gone);
            if (!gone.isEmpty()) left.save();
            return codes;
        }

        private static Code leave(Group left, MemberName name, List<Member> gone) {
            if (left.isExpected(name.id())) {
                left.forgetSession(name.id());
                return Code.NONE;
            }
            try {
                Member member =
                        name.id().isEmpty()
                                ? left.withInstance(name.instance())
                                        .orElseThrow(Code.UNKNOWN_MEMBER_ID::rejection)
                                : left.member(name);
                Code.UNKNOWN_MEMBER_ID.unless(!gone.contains(member));
                gone.add(member);
                return Code.NONE;
            } catch (Rejection rejection) {
                return rejection.code();
            }
        }

        @Override
        public int bytes() {
            return names.stream()
                    .mapToInt(name -> name.id().length() + name.instance().orElse("").length())
                    .sum();
        }
    }

    /// A member that waits for the others cannot send heartbeats, so it stays.
    @Step.Kind(number = 44, mode = Step.Mode.DEADLINE)
    public record ExpireSession(String group, String memberId) implements Step<Nothing> {
        @Override
        public Nothing run(Slot slot) {
            Group its = Group.of(slot, group);
            Member member = its.withId(memberId).orElseThrow(Code.UNKNOWN_MEMBER_ID::rejection);
            if (its.phase != Phase.STABLE && member.hasAnswered()) its.renewSession(member);
            else {
                its.remove(List.of(member));
                its.save();
            }
            return Nothing.NOTHING;
        }
    }

    @Step.Kind(number = 45, mode = Step.Mode.DEADLINE)
    public record EndPhase(String group) implements Step<Nothing> {
        @Override
        public Nothing run(Slot slot) {
            Group its = Group.of(slot, group);
            its.endPhase();
            its.save();
            return Nothing.NOTHING;
        }
    }

    /// The metadata is that for the group's protocol.
    public record Described(Member member, Bytes metadata, Bytes assignment) {}

    public record Description(
            int generation,
            Phase phase,
            String protocolType,
            String protocol,
            String leader,
            List<Described> members) {
        static Description of(Group group, List<Member> members, boolean hasMetadata) {
            return new Description(
                    group.generation,
                    group.phase,
                    group.protocolType,
                    group.protocol,
                    group.leader,
                    members.stream()
                            .map(each ->
                                    new Described(
                                            each,
                                            hasMetadata
                                                    ? group.chosenMetadataOf(each)
                                                    : Bytes.EMPTY,
                                            group.phase == Phase.STABLE
                                                    ? group.assignmentOf(each)
                                                    : Bytes.EMPTY))
                            .toList());
        }
    }

    /// The group as a member may see it. For a leader that `assigns` it has all members, and
    /// otherwise only the one who asks.
    @Step.Kind(number = 46, mode = Step.Mode.QUERY)
    public record View(String group, MemberName name, boolean assigns)
            implements Step<Description> {
        @Override
        public Description run(Slot slot) {
            Group its = Group.of(slot, group);
            Member member = its.member(name);
            boolean seesAll =
                    assigns && its.phase != Phase.JOINING && its.leader.equals(member.id());
            return Description.of(its, seesAll ? its.members : List.of(member), seesAll);
        }
    }

    /// Whether the group has left this state. All members of a node that wait share it.
    @Step.Kind(number = 47, mode = Step.Mode.WAIT)
    public record AwaitChange(String group, int generation, Phase phase) implements Step<Boolean> {
        @Override
        public Boolean run(Slot slot) {
            return Group.find(slot, group)
                    .filter(its -> its.generation == generation && its.phase == phase)
                    .isEmpty();
        }
    }

    @Step.Kind(number = 48, mode = Step.Mode.QUERY)
    public record Describe(String group) implements Step<Optional<Description>> {
        @Override
        public Optional<Description> run(Slot slot) {
            return Group.find(slot, group)
                    .map(its -> Description.of(its, its.members, its.phase == Phase.STABLE));
        }
    }

    public record Listed(String group, String protocolType, Phase phase) {}

    /// The next groups of the slot after this name. The list is empty after the last.
    @Step.Kind(number = 49, mode = Step.Mode.QUERY)
    public record ListGroups(String after) implements Step<List<Listed>> {
        @Override
        public List<Listed> run(Slot slot) {
            slot.requireOpen();
            Bytes all = slot.key('g', Bytes.EMPTY);
            List<Listed> found = new ArrayList<>();
            slot.scan(
                    all,
                    slot.key('g', Bytes.utf8(after + '\0')),
                    Group.Header.class,
                    (key, header) -> {
                        found.add(
                                new Listed(
                                        key.slice(all.length(), key.length()).utf8(),
                                        header.protocolType(),
                                        header.phase()));
                        return found.size() < MAX_LISTED;
                    });
            return found;
        }
    }
}
