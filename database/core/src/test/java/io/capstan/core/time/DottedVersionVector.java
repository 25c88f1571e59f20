package io.capstan.core.time;

import io.capstan.core.Invariant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;

/// The causal history of one version of a value: its own event, the *dot*, and all events that it
/// replaces, the *past*. It distinguishes two versions whose writers did not see each other's write
/// even if one server coordinated both; plain version vectors would lose one of them.
///
/// Invariant: the dot is not in the past.
///
/// Properties, for sets of siblings that only [#update] and [#sync] create
/// 1. [#compare] compares histories by inclusion, which is exactly the happened-before relation.
/// 2. [#sync] is commutative, associative and idempotent. It keeps exactly the versions that no
///    known version replaces.
/// 3. [#update] with a context removes the versions in that context and keeps all others.
///
/// Preguiça, Baquero, Almeida, Fonte, Gonçalves, "Dotted Version Vectors: Logical Clocks for
/// Optimistic Replication" (2010), sections 4 and 5.
public record DottedVersionVector(VectorClock past, Dot dot)
        implements Comparable<DottedVersionVector> {
    public DottedVersionVector {
        Invariant.check(
                past.count(dot.writer()) < dot.number(), "%s is in its own past %s", dot, past);
    }

    /// Whether this version's history includes the event.
    public boolean contains(Dot event) {
        return event.equals(dot) || past.count(event.writer()) >= event.number();
    }

    /// Compares the two histories. The dots are enough, because a history that includes an event
    /// includes everything before it.
    public VectorClock.Order compare(DottedVersionVector other) {
        if (dot.equals(other.dot)) return VectorClock.Order.EQUAL;
        if (other.contains(dot)) return VectorClock.Order.BEFORE;
        return contains(other.dot) ? VectorClock.Order.AFTER : VectorClock.Order.CONCURRENT;
    }

    /// The events that a reader of these siblings has seen. The client receives this context and
    /// returns it with its write.
    public static VectorClock context(Collection<DottedVersionVector> siblings) {
        VectorClock seen = VectorClock.EMPTY;
        for (DottedVersionVector version : siblings)
            seen = seen.merge(version.past).with(version.dot);
        return seen;
    }

    /// The siblings after `server` has coordinated a write whose writer had seen `context`: the new
    /// version, and those that the writer had not seen. Ascending by dot.
    public static List<DottedVersionVector> update(
            Collection<DottedVersionVector> siblings,
            VectorClock context,
            WriterIncarnation server) {
        long newest = Math.max(context.count(server), context(siblings).count(server));
        TreeSet<DottedVersionVector> next = new TreeSet<>();
        for (DottedVersionVector version : siblings)
            if (context.count(version.dot.writer()) < version.dot.number()) next.add(version);
        next.add(new DottedVersionVector(context, new Dot(server, newest + 1)));
        return List.copyOf(next);
    }

    /// The version that [#update] has just added: the one with the newest dot of `server`.
    public static Optional<DottedVersionVector> newest(
            Collection<DottedVersionVector> siblings, WriterIncarnation server) {
        return siblings.stream()
                .filter(version -> version.dot.writer().equals(server))
                .reduce((one, other) -> one.compareTo(other) >= 0 ? one : other);
    }

    /// Merges the siblings of two replicas: every version that no other one replaces. Ascending by
    /// dot.
    public static List<DottedVersionVector> sync(
            Collection<DottedVersionVector> ours, Collection<DottedVersionVector> theirs) {
        TreeSet<DottedVersionVector> both = new TreeSet<>(ours);
        both.addAll(theirs);
        List<DottedVersionVector> kept = new ArrayList<>();
        for (DottedVersionVector version : both)
            if (both.stream().noneMatch(o -> version.compare(o) == VectorClock.Order.BEFORE))
                kept.add(version);
        return kept;
    }

    /// Orders by dot, which identifies a version.
    @Override
    public int compareTo(DottedVersionVector other) {
        return dot.compareTo(other.dot);
    }

    @Override
    public String toString() {
        return dot + past.toString();
    }
}
