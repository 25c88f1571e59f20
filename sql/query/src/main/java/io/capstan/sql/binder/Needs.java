package io.capstan.sql.binder;

import io.capstan.sql.expression.Expression;
import io.capstan.sql.expression.Expressions;
import io.capstan.sql.relation.Need;
import io.capstan.sql.relation.Relation;
import io.capstan.sql.syntax.SqlPrivilege;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;

/// Collects the privileges that a statement needs while it is bound.
///
/// A relation's column counts as read if the statement uses its value after the relation was noted.
/// So what a view or a policy itself reads does not count for those who use it.
final class Needs {
    private record Target(
            TargetRelation relation,
            List<? extends Expression> named,
            List<? extends Expression> base,
            int since) {}

    private final List<Need> needs = new ArrayList<>();
    private final List<Integer> namedOids = new ArrayList<>();
    private final List<Target> targets = new ArrayList<>();

    /// By slot: the number of the last use.
    private int[] lastUses = new int[16];

    private int uses;

    void noteUse(int slot) {
        if (slot >= lastUses.length) lastUses = Arrays.copyOf(lastUses, 2 * slot);
        lastUses[slot] = ++uses;
    }

    /// For a routine that the statement itself names, so that it needs USAGE of its schema.
    void noteNamed(int oid) {
        namedOids.add(oid);
    }

    List<Integer> namedOids() {
        return namedOids;
    }

    void add(Need need) {
        needs.add(need);
    }

    /// `values` has one for each column of the relation.
    void addSelect(
            Relation relation,
            List<? extends Expression> values,
            int viewOid,
            boolean bypassesPolicies) {
        int since = uses;
        needs.add(
                new Need(
                        relation,
                        SqlPrivilege.SELECT.bit(),
                        () -> columnsRead(relation, values, since),
                        viewOid,
                        bypassesPolicies));
    }

    /// Notes a row of a statement's target, with the values of the named relation and of the base.
    void noteTarget(
            TargetRelation relation,
            List<? extends Expression> named,
            List<? extends Expression> base) {
        targets.add(new Target(relation, named, base, uses));
    }

    /// The columns that the statement has read so far of the relation that it names, or of its
    /// base.
    @SuppressWarnings("ReferenceEquality")
    List<Integer> columnsRead(TargetRelation relation, boolean ofBase) {
        List<Integer> numbers = new ArrayList<>();
        for (Target target : targets)
            if (target.relation() == relation)
                numbers.addAll(
                        columnsRead(
                                ofBase ? relation.base() : relation.named(),
                                ofBase ? target.base() : target.named(),
                                target.since()));
        return numbers;
    }

    private List<Integer> columnsRead(
            Relation relation, List<? extends Expression> values, int since) {
        List<Integer> numbers = new ArrayList<>();
        for (int i = 0; i < Math.min(values.size(), relation.columns().size()); i++) {
            BitSet slots = Expressions.slots(values.get(i));
            if (!slots.isEmpty()
                    && slots.stream()
                            .allMatch(slot -> slot < lastUses.length && lastUses[slot] > since))
                numbers.add(relation.columns().get(i).number());
        }
        return numbers;
    }

    List<Need> all() {
        return List.copyOf(needs);
    }
}
