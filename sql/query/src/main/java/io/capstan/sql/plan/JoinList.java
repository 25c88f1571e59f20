package io.capstan.sql.plan;

import io.capstan.sql.execution.JoinType;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;

/// A tree of inner and left joins as a flat list, with the semi-joins and anti-joins of WHERE. Its
/// members can be joined in any order in which each comes after the slots that it needs.
///
/// @param conditions those of WHERE and of the inner joins
record JoinList(List<Member> members, List<Conjunct> conditions, BitSet slots) {
    /// One source. Unless its join is an inner one, it is the right side, with the conditions `on`.
    record Member(Source source, JoinType type, List<Conjunct> on, BitSet needs) {}

    static JoinList of(Source from, List<Conjunct> where) {
        var list =
                new JoinList(
                        new ArrayList<>(), new ArrayList<>(where), (BitSet) from.slots().clone());
        list.add(from);
        return list;
    }

    /// The same members with other conditions.
    JoinList with(List<Conjunct> others) {
        return new JoinList(members, others, slots);
    }

    /// Replaces a condition by the join that it stands for.
    void replace(Conjunct condition, SemiJoin join) {
        conditions.remove(condition);
        slots.or(join.source().slots());
        addMember(join.source(), join.type(), join.on());
    }

    /// Whether a member reads an outer row, whatever the conditions do.
    boolean hasCorrelatedMember() {
        for (Member member : members) {
            if (!SlotSets.isSubset(member.source().dependencies(), slots)
                    || member.on().stream().anyMatch(this::isCorrelated)) return true;
        }
        return false;
    }

    boolean isCorrelated(Conjunct condition) {
        return !SlotSets.isSubset(condition.slots(), slots);
    }

    private void add(Source written) {
        Source source = reduced(written);
        if (!(source instanceof Source.Join join) || join.kind() == Source.JoinKind.FULL) {
            addMember(source, JoinType.INNER, List.of());
        } else if (join.kind() == Source.JoinKind.INNER || needsRowOf(join.right())) {
            conditions.addAll(join.conditions());
            add(join.left());
            add(join.right());
        } else {
            add(join.left());
            addMember(join.right(), JoinType.LEFT, join.conditions());
        }
    }

    /// A full join is a left join if the conditions need a row of one side.
    private Source reduced(Source source) {
        if (!(source instanceof Source.Join join) || join.kind() != Source.JoinKind.FULL)
            return source;
        boolean needsLeft = needsRowOf(join.left());
        if (!needsLeft && !needsRowOf(join.right())) return source;
        return new Source.Join(
                Source.JoinKind.LEFT,
                needsLeft ? join.left() : join.right(),
                needsLeft ? join.right() : join.left(),
                join.conditions(),
                join.slots(),
                join.dependencies());
    }

    private boolean needsRowOf(Source side) {
        return conditions.stream().anyMatch(condition -> condition.rejectsNulls(side.slots()));
    }

    private void addMember(Source source, JoinType type, List<Conjunct> on) {
        var needs = (BitSet) source.dependencies().clone();
        on.forEach(condition -> needs.or(condition.slots()));
        needs.and(slots);
        needs.andNot(source.slots());
        members.add(new Member(source, type, on, needs));
    }
}
