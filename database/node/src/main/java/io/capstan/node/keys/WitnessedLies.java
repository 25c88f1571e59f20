package io.capstan.node.keys;

import io.capstan.core.Bytes;
import io.capstan.core.consistency.ReadPosition;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.ShardId;
import io.capstan.core.keys.Lie;
import io.capstan.core.request.Outcome;
import io.capstan.core.wire.RowExpiries;
import io.capstan.node.catalog.Catalog;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/// The lies that this node has seen since it started: those that its replicas report, and answers
/// that contradict what f+1 voters have agreed on.
///
/// Honest answers can differ, too. So an answer is a lie only if it is about the same request and
/// the same state as the agreed one, and nothing that depends on a single replica has shaped
/// either.
public final class WitnessedLies {
    /// The most accusations; beyond it the oldest is forgotten.
    static final int MAX_ACCUSATIONS = 1_024;

    /// How many agreed answers are kept for voters that answer after the others.
    static final int MAX_AGREED = 1_024;

    private record Circumstances(Bytes question, ShardId shard, ReadPosition position) {}

    private record Accused(ShardId shard, NodeId node) {}

    private final Catalog catalog;
    private final Consumer<Accusation> falseAnswers;
    private final LinkedHashMap<Accused, Accusation> accusations = new LinkedHashMap<>();
    private final LinkedHashMap<Circumstances, Bytes> agreed = new LinkedHashMap<>();

    /// `falseAnswers` learns of the first false answer of each replica.
    public WitnessedLies(Catalog catalog, Consumer<Accusation> falseAnswers) {
        this.catalog = catalog;
        this.falseAnswers = falseAnswers;
    }

    /// Returns whether the replica was not accused before.
    public boolean add(Accusation accusation) {
        Accused accused = new Accused(accusation.shard(), accusation.liar());
        boolean isNew = accusations.putIfAbsent(accused, accusation) == null;
        if (accusations.size() > MAX_ACCUSATIONS) accusations.pollFirstEntry();
        return isNew;
    }

    /// Those against replicas that still exist.
    public List<Accusation> all() {
        return accusations.values().stream().filter(this::isMember).toList();
    }

    private boolean isMember(Accusation accusation) {
        return catalog.shard(accusation.shard())
                .filter(shard -> shard.holdsRowsOn(accusation.liar()))
                .isPresent();
    }

    /// f+1 voters have said what this one has.
    public void agreed(Vote vote) {
        circumstances(vote).ifPresent(its -> agreed.put(its, vote.statement().answer()));
        if (agreed.size() > MAX_AGREED) agreed.pollFirstEntry();
    }

    public void check(Vote vote) {
        Circumstances its = circumstances(vote).orElse(null);
        Bytes truth = its == null ? null : agreed.get(its);
        if (its == null || truth == null || truth.equals(vote.statement().answer())) return;
        Accusation accusation = new Accusation(its.shard(), vote.voter(), Lie.FALSE_ANSWER);
        if (add(accusation)) falseAnswers.accept(accusation);
    }

    /// Empty for an answer that cannot be compared: a weak read leaves out rows that have expired
    /// by the replica's own clock.
    private static Optional<Circumstances> circumstances(Vote vote) {
        if (!(vote.outcome() instanceof Outcome.Done done) || RowExpiries.occurIn(done.result()))
            return Optional.empty();
        return Optional.of(
                new Circumstances(vote.statement().question(), done.shard(), done.position()));
    }
}
