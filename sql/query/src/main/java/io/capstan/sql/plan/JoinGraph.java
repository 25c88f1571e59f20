package io.capstan.sql.plan;

import io.capstan.sql.execution.HashMatch;
import io.capstan.sql.execution.JoinType;
import io.capstan.sql.expression.Expression;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// The members of a join and the conditions between them. A set of members is a set of their
/// positions in the list.
final class JoinGraph {
    /// A condition that reads the members `ends`, and cannot be checked within one of them.
    record Edge(Conjunct condition, BitSet ends) {}

    /// A member with what concerns it alone.
    ///
    /// @param local the conditions that read no other member
    /// @param joining the others of a member with conditions of its own
    /// @param needs the members that it must come after
    /// @param uniqueKeys for a semi-join on equalities alone, their sides in this member. With one
    ///   row for each of their values it can be joined like any table, even first.
    record Node(
            JoinList.Member member,
            List<Conjunct> local,
            List<Conjunct> joining,
            BitSet needs,
            List<Expression> uniqueKeys) {
        Source source() {
            return member.source();
        }

        JoinType type() {
            return member.type();
        }

        boolean isLateral() {
            return source().dependencies().intersects(member.needs());
        }

        boolean canStandAlone() {
            return type() == JoinType.INNER ? needs.isEmpty() : !uniqueKeys.isEmpty();
        }
    }

    final List<Node> nodes = new ArrayList<>();
    final List<Edge> edges = new ArrayList<>();

    /// Conditions that were derived from an OR over several members, each with that OR.
    final Map<Conjunct, Conjunct> restrictions = new LinkedHashMap<>();

    private final JoinList list;
    private final List<BitSet> neighbours = new ArrayList<>();

    JoinGraph(JoinList list) {
        this.list = list;
        list.members().forEach(this::addNode);
        list.conditions().forEach(this::addCondition);
        edges.forEach(edge -> link(edge.ends()));
        for (int i = 0; i < nodes.size(); i++) link(SlotSets.union(nodes.get(i).needs(), only(i)));
    }

    static BitSet only(int member) {
        var set = new BitSet();
        set.set(member);
        return set;
    }

    private void addNode(JoinList.Member member) {
        List<Conjunct> local = new ArrayList<>(member.on());
        List<Conjunct> joining =
                Conjunct.take(
                        local,
                        part -> part.isVolatile() || part.slots().intersects(member.needs()));
        HashMatch match = HashedRows.match(member.source().slots(), Conjunct.expressions(joining));
        boolean unique = member.type() == JoinType.SEMI && match.residual().isEmpty();
        nodes.add(
                new Node(
                        member,
                        local,
                        joining,
                        membersOf(member.needs()),
                        unique ? match.buildKeys() : List.of()));
        neighbours.add(new BitSet());
        if (unique) joining.forEach(part -> edges.add(new Edge(part, membersOf(part.slots()))));
    }

    private void addCondition(Conjunct condition) {
        BitSet ends = membersOf(condition.slots());
        Node first = nodes.get(ends.nextSetBit(0));
        if (ends.cardinality() == 1 && first.type() == JoinType.INNER) {
            first.local().add(condition);
            return;
        }
        edges.add(new Edge(condition, ends));
        for (Node node : nodesOf(ends)) {
            if (node.type() != JoinType.INNER) continue;
            Disjunctions.restrictionOf(node.source(), condition)
                    .ifPresent(restriction -> {
                        node.local().add(restriction);
                        restrictions.put(restriction, condition);
                    });
        }
    }

    private void link(BitSet members) {
        members.stream().forEach(member -> neighbours.get(member).or(members));
    }

    BitSet membersOf(BitSet slots) {
        var members = new BitSet();
        for (int i = 0; i < list.members().size(); i++) {
            if (list.members().get(i).source().slots().intersects(slots)) members.set(i);
        }
        return members;
    }

    List<Node> nodesOf(BitSet members) {
        return members.stream().mapToObj(nodes::get).toList();
    }

    BitSet slotsOf(BitSet members) {
        var slots = new BitSet();
        members.stream().forEach(member -> slots.or(nodes.get(member).source().slots()));
        return slots;
    }

    /// The other members with which these share a condition.
    BitSet neighboursOf(BitSet members) {
        var found = new BitSet();
        members.stream().forEach(member -> found.or(neighbours.get(member)));
        found.andNot(members);
        return found;
    }

    /// The conditions that can be checked once the two sets are joined, and not before.
    List<Conjunct> between(BitSet left, BitSet right) {
        BitSet both = SlotSets.union(left, right);
        List<Conjunct> found = new ArrayList<>();
        for (Edge edge : edges) {
            if (edge.ends().intersects(right)
                    && (edge.ends().intersects(left) || right.cardinality() == 1)
                    && SlotSets.isSubset(edge.ends(), both)) found.add(edge.condition());
        }
        return found;
    }

    /// The slots of these members that a later join may compare.
    BitSet joinSlotsOf(BitSet members) {
        var slots = new BitSet();
        for (Edge edge : edges) {
            if (!SlotSets.isSubset(edge.ends(), members)) slots.or(edge.condition().slots());
        }
        for (int i = members.nextClearBit(0); i < nodes.size(); i = members.nextClearBit(i + 1))
            nodes.get(i).joining().forEach(condition -> slots.or(condition.slots()));
        if (members.cardinality() == 1)
            nodes.get(members.nextSetBit(0))
                    .joining()
                    .forEach(condition -> slots.or(condition.slots()));
        return slots;
    }

    /// The slots outside the whole join on which the rows of these members depend.
    BitSet dependenciesOf(BitSet members) {
        var read = new BitSet();
        for (Node node : nodesOf(members)) {
            read.or(node.source().dependencies());
            node.local().forEach(condition -> read.or(condition.slots()));
            if (members.cardinality() > 1)
                node.joining().forEach(condition -> read.or(condition.slots()));
        }
        for (Edge edge : edges) {
            if (SlotSets.isSubset(edge.ends(), members)) read.or(edge.condition().slots());
        }
        read.andNot(list.slots());
        return read;
    }
}
