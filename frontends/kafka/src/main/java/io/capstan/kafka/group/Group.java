package io.capstan.kafka.group;

import io.capstan.core.Bytes;
import io.capstan.core.wire.WireWriter;
import io.capstan.kafka.program.Code;
import io.capstan.kafka.program.Slot;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// The members of a classic consumer group, during a step. The rules are those of Kafka's
/// `JoinGroup`, `SyncGroup` and `Heartbeat`.
///
/// | key | row |
/// | --- | --- |
/// | `g`, group | the [Header] |
/// | `m`, group, member | its metadata for each of its protocols |
/// | `a`, group, member | its assignment |
///
/// A session is a deadline, and so is the end of a phase. A member that has only been given its id
/// has nothing but the first.
///
/// Invariant: a generation has one leader, and at most one assignment.
public final class Group {
    /// The metadata of all members together, and also their assignments, have at most so many
    /// bytes. One answer must hold both.
    public static final int MAX_BYTES = 1_500 << 10;

    /// Those of one member are one row.
    public static final int MAX_MEMBER_BYTES = 1_000 << 10;

    private static final int MAX_MEMBERS = 1_000;
    private static final int MAX_HEADER_BYTES = 512 << 10;

    /// After a failover, members get so long to reach the new leader before a phase ends without
    /// them.
    private static final int MAX_PHASE_GRACE_MILLIS = 10_000;

    /// An empty group goes after the first time if it has no offsets, and otherwise after the
    /// second.
    static final Duration KEPT_WITHOUT_OFFSETS = Duration.ofMinutes(10);

    static final Duration KEPT_WITH_OFFSETS = Duration.ofDays(7);

    /// What every step on the group reads.
    ///
    /// @param gatheringMillis a group that was empty waits for further members, at most until then;
    ///   else 0
    /// @param usedMillis when an empty group has lost its last member, or got its last offset
    public record Header(
            int generation,
            Phase phase,
            String protocolType,
            String protocol,
            String leader,
            long gatheringMillis,
            long usedMillis,
            List<Member> members) {}

    record Metadata(List<Bytes> byProtocol) {}

    final Slot slot;
    final String name;
    final List<Member> members;
    int generation;
    Phase phase;
    String protocolType;
    String protocol;
    String leader;
    long usedMillis;
    private long gatheringMillis;

    private Group(Slot slot, String name, Header header) {
        this.slot = slot;
        this.name = name;
        generation = header.generation;
        phase = header.phase;
        protocolType = header.protocolType;
        protocol = header.protocol;
        leader = header.leader;
        gatheringMillis = header.gatheringMillis;
        usedMillis = header.usedMillis;
        members = new ArrayList<>(header.members);
    }

    static Optional<Group> find(Slot slot, String name) {
        slot.requireOpen();
        return slot.get(slot.key('g', Bytes.utf8(name)), Header.class)
                .map(header -> new Group(slot, name, header));
    }

    static Group of(Slot slot, String name) {
        return find(slot, name).orElseThrow(Code.UNKNOWN_MEMBER_ID::rejection);
    }

    static Group empty(Slot slot, String name) {
        slot.requireOpen();
        return new Group(slot, name, new Header(0, Phase.EMPTY, "", "", "", 0, 0, List.of()));
    }

    Header header() {
        return new Header(
                generation,
                phase,
                protocolType,
                protocol,
                leader,
                gatheringMillis,
                usedMillis,
                members);
    }

    void save() {
        if (phase == Phase.EMPTY) {
            usedMillis = slot.nowMillis();
            expireAt(usedMillis + KEPT_WITHOUT_OFFSETS.toMillis());
        }
        slot.put(slot.key('g', Bytes.utf8(name)), header());
    }

    void expireAt(long millis) {
        slot.schedule(deadline('e', ""), millis, 0, new OffsetSteps.ExpireGroup(name));
    }

    /// The start of the keys of this kind that belong to the group.
    Bytes keys(char kind) {
        return slot.key(kind, new WireWriter().text(name).take());
    }

    private Bytes key(char kind, String memberId) {
        return keys(kind).concat(Bytes.utf8(memberId));
    }

    private Bytes deadline(char kind, String memberId) {
        return new WireWriter().u8(kind).text(name).text(memberId).take();
    }

    Optional<Member> withId(String id) {
        return members.stream().filter(each -> each.id().equals(id)).findFirst();
    }

    Optional<Member> withInstance(Optional<String> instance) {
        return members.stream()
                .filter(each -> instance.isPresent() && each.name().instance().equals(instance))
                .findFirst();
    }

    Member member(MemberName asker) {
        Member found =
                (asker.instance().isPresent() ? withInstance(asker.instance()) : withId(asker.id()))
                        .orElseThrow(Code.UNKNOWN_MEMBER_ID::rejection);
        Code.FENCED_INSTANCE_ID.unless(found.id().equals(asker.id()));
        return found;
    }

    Member member(MemberName asker, int itsGeneration) {
        Member found = member(asker);
        Code.ILLEGAL_GENERATION.unless(itsGeneration == generation);
        return found;
    }

    List<Bytes> metadataOf(Member member) {
        return slot.get(key('m', member.id()), Metadata.class).orElseThrow().byProtocol;
    }

    /// Its metadata for the group's protocol.
    Bytes chosenMetadataOf(Member member) {
        int position = member.protocols().indexOf(protocol);
        return position < 0 ? Bytes.EMPTY : metadataOf(member).get(position);
    }

    Bytes assignmentOf(Member member) {
        return slot.rows().value(key('a', member.id())).orElse(Bytes.EMPTY);
    }

    void renewSession(Member member) {
        slot.schedule(
                deadline('s', member.id()),
                slot.nowMillis() + member.sessionMillis(),
                member.sessionMillis(),
                new GroupSteps.ExpireSession(name, member.id()));
    }

    boolean isExpected(String id) {
        return withId(id).isEmpty() && slot.isScheduled(deadline('s', id));
    }

    void forgetSession(String id) {
        slot.cancel(deadline('s', id));
    }

    /// Rejects a member that would leave the group without a common protocol, or make it too large.
    void requireFits(String itsType, Member joiner) {
        Code.INCONSISTENT_GROUP_PROTOCOL.unless(
                !itsType.isEmpty()
                        && (members.isEmpty() || itsType.equals(protocolType))
                        && joiner.protocols().stream().anyMatch(this::isKnownToAll));
        List<Member> after = new ArrayList<>(members);
        withInstance(joiner.name().instance())
                .or(() -> withId(joiner.id()))
                .ifPresent(after::remove);
        after.add(joiner);
        Code.GROUP_MAX_SIZE_REACHED.unless(
                after.size() <= MAX_MEMBERS
                        && after.stream().mapToLong(Member::metadataBytes).sum() <= MAX_BYTES
                        && Slot.encode(
                                                new Header(
                                                        generation,
                                                        phase,
                                                        itsType,
                                                        protocol,
                                                        leader,
                                                        0,
                                                        0,
                                                        after))
                                        .length()
                                <= MAX_HEADER_BYTES);
    }

    private boolean isKnownToAll(String candidate) {
        return members.stream().allMatch(each -> each.protocols().contains(candidate));
    }

    /// Each member votes for the first of its protocols that all know.
    String preferredProtocol() {
        List<String> common =
                members.getFirst().protocols().stream().filter(this::isKnownToAll).toList();
        List<String> votes =
                members.stream()
                        .flatMap(
                                each -> each.protocols().stream().filter(common::contains).limit(1))
                        .toList();
        return Collections.max(
                common,
                Comparator.comparingInt(candidate -> Collections.frequency(votes, candidate)));
    }

    /// Adds a member, or puts it in the place of `former`. It inherits the assignment and the lead.
    void put(Optional<Member> former, Member member, List<Bytes> metadata) {
        if (former.isPresent() && !former.get().id().equals(member.id())) {
            slot.rows().put(key('a', member.id()), assignmentOf(former.get()));
            deleteRowsOf(former.get());
            if (leader.equals(former.get().id())) leader = member.id();
        }
        if (former.isPresent()) members.set(members.indexOf(former.get()), member);
        else members.add(member);
        slot.put(key('m', member.id()), new Metadata(metadata));
        renewSession(member);
    }

    private void deleteRowsOf(Member member) {
        slot.rows().delete(key('m', member.id()));
        slot.rows().delete(key('a', member.id()));
        forgetSession(member.id());
    }

    /// The others share the partitions of these members.
    void remove(List<Member> gone) {
        if (gone.isEmpty()) return;
        members.removeAll(gone);
        gone.forEach(this::deleteRowsOf);
        beginJoining(0);
        endJoiningIfAllHave();
    }

    void noteAnswer(String id) {
        members.replaceAll(each -> each.id().equals(id) ? each.answered(true) : each);
    }

    private boolean haveAllAnswered() {
        return members.stream().allMatch(Member::hasAnswered);
    }

    private int rebalanceMillis() {
        return members.stream().mapToInt(Member::rebalanceMillis).max().orElse(0);
    }

    private void limitPhase() {
        endPhaseAt(
                slot.nowMillis() + rebalanceMillis(),
                Math.min(rebalanceMillis(), MAX_PHASE_GRACE_MILLIS));
    }

    private void endPhaseAt(long millis, long graceMillis) {
        slot.schedule(deadline('p', ""), millis, graceMillis, new GroupSteps.EndPhase(name));
    }

    /// A group that was empty waits until no member has joined for `delayMillis`.
    void beginJoining(int delayMillis) {
        if (phase != Phase.JOINING) {
            // Those who waited for their assignment could send no heartbeats.
            if (phase == Phase.ASSIGNING)
                members.stream().filter(Member::hasAnswered).forEach(this::renewSession);
            gatheringMillis =
                    phase == Phase.EMPTY && delayMillis > 0
                            ? slot.nowMillis() + rebalanceMillis()
                            : 0;
            phase = Phase.JOINING;
            members.replaceAll(each -> each.answered(false));
            limitPhase();
        }
        if (gatheringMillis > 0 && delayMillis > 0)
            endPhaseAt(Math.min(gatheringMillis, slot.nowMillis() + delayMillis), 0);
    }

    void endJoiningIfAllHave() {
        if (gatheringMillis == 0 && haveAllAnswered()) endJoining();
    }

    /// Goes on without those who have not answered in time.
    void endPhase() {
        if (phase == Phase.JOINING) endJoining();
        else remove(members.stream().filter(each -> !each.hasAnswered()).toList());
    }

    /// A static member keeps its place until its session ends.
    private void endJoining() {
        gatheringMillis = 0;
        List<Member> late =
                members.stream()
                        .filter(each -> !each.hasAnswered() && each.name().instance().isEmpty())
                        .toList();
        members.removeAll(late);
        late.forEach(this::deleteRowsOf);
        Optional<Member> next =
                withId(leader)
                        .filter(Member::hasAnswered)
                        .or(() -> members.stream().filter(Member::hasAnswered).findFirst());
        if (next.isEmpty() && !members.isEmpty()) {
            endPhaseAt(slot.nowMillis() + Math.max(rebalanceMillis(), 1_000), 0);
            return;
        }
        generation++;
        leader = next.map(Member::id).orElse("");
        protocol = members.isEmpty() ? "" : preferredProtocol();
        phase = members.isEmpty() ? Phase.EMPTY : Phase.ASSIGNING;
        members.replaceAll(each -> each.answered(false));
        members.forEach(this::renewSession);
        if (members.isEmpty()) slot.cancel(deadline('p', ""));
        else limitPhase();
    }

    /// Only the leader's assignments count, and only its first.
    void sync(Member member, Map<String, Bytes> assignments) {
        noteAnswer(member.id());
        if (phase == Phase.ASSIGNING && member.id().equals(leader)) {
            for (Member each : members)
                slot.rows()
                        .put(key('a', each.id()), assignments.getOrDefault(each.id(), Bytes.EMPTY));
            members.forEach(this::renewSession);
            phase = Phase.STABLE;
        } else renewSession(member);
        if (haveAllAnswered()) slot.cancel(deadline('p', ""));
    }
}
