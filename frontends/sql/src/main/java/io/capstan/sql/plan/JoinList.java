package io.capstan.sql.plan;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;

/// A tree of inner and left joins as a flat list. Its members can be joined in any order in which
/// each comes after the slots that it needs.
///
/// @param conditions those of WHERE and of the inner joins
record JoinList(List<Member> members, List<Conjunct> conditions, BitSet slots) {
    /// One source. With `outer`, it is the right side of a left join with the conditions `on`.
    record Member(Source source, boolean outer, List<Conjunct> on, BitSet needs) {}

    static JoinList of(Source from, List<Conjunct> where) {
        var list = new JoinList(new ArrayList<>(), new ArrayList<>(where), from.slots());
        list.add(from);
        return list;
    }

    private void add(Source source) {
        if (!(source instanceof Source.Join join) || join.kind() == Source.JoinKind.FULL) {
            addMember(source, false, List.of());
        } else if (join.kind() == Source.JoinKind.INNER || dropsUnmatchedRows(join)) {
            conditions.addAll(join.conditions());
            add(join.left());
            add(join.right());
        } else {
            add(join.left());
            addMember(join.right(), true, join.conditions());
        }
    }

    private boolean dropsUnmatchedRows(Source.Join join) {
        return conditions.stream()
                .anyMatch(condition -> condition.rejectsNulls(join.right().slots()));
    }

    private void addMember(Source source, boolean outer, List<Conjunct> on) {
        var needs = (BitSet) source.dependencies().clone();
        on.forEach(condition -> needs.or(condition.slots()));
        needs.and(slots);
        needs.andNot(source.slots());
        members.add(new Member(source, outer, on, needs));
    }
}
