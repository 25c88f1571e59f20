package io.capstan.recording.judge;

import io.capstan.checker.linearizability.CheckLimits;
import io.capstan.checker.session.SessionGuarantee;
import io.capstan.checker.staleness.StalenessBound;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.consistency.LevelChoice;
import io.capstan.core.consistency.ParseResult;
import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.consistency.Trait;
import io.capstan.core.policy.Guarantees;
import io.capstan.core.policy.ProtocolRegistry;
import io.capstan.core.version.ConflictRule;
import io.capstan.recording.operation.RunHistory;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.OptionalLong;

/// The guarantees that a run checks its table against: a consistency level, and what follows from
/// the table's quorum sizes.
///
/// Clients read at the table's own level. At that level a violation is a defect; a stronger level
/// shows what the table does not guarantee. A table that keeps siblings is checked only by its
/// final values, because its reads have no single version. One that may lose writes at a failover
/// is checked only session by session, and a session ends when it is told of a loss; a level that
/// it does not promise is checked in full.
public record ExpectedGuarantees(Guarantees table, Consistency level) {
    /// The guarantees at this level, or at the table's own level if no name is given. A level
    /// weaker than the table's own is an error, because it would check less than possible.
    public static ParseResult<ExpectedGuarantees> of(
            ProtocolRegistry protocols, TablePolicy policy, String name) {
        return switch (protocols.guarantees(policy)) {
            case ParseResult.Invalid<Guarantees>(String message) ->
                    new ParseResult.Invalid<>(message);
            case ParseResult.Value<Guarantees>(Guarantees card) ->
                    name.isEmpty()
                            ? new ParseResult.Value<>(
                                    new ExpectedGuarantees(card, policy.consistency()))
                            : named(card, name);
        };
    }

    private static ParseResult<ExpectedGuarantees> named(Guarantees card, String name) {
        if (keepsSiblings(card))
            return new ParseResult.Invalid<>(
                    "a table with conflict=siblings is checked by its final values, not at a"
                            + " level; omit the claim");
        return switch (LevelChoice.parseLevel(name)) {
            case ParseResult.Invalid<Consistency>(String message) ->
                    new ParseResult.Invalid<>(message);
            case ParseResult.Value<Consistency>(Consistency level) -> {
                Consistency own = card.policy().consistency();
                yield own.isAtLeast(level) && !level.isAtLeast(own)
                        ? new ParseResult.Invalid<>(
                                "the table promises "
                                        + own
                                        + ", which is stronger than "
                                        + level
                                        + "; omit the claim, or give the table --consistency "
                                        + level)
                        : new ParseResult.Value<>(new ExpectedGuarantees(card, level));
            }
        };
    }

    /// Checks what clients saw. The result is the first violation; without one, the first unknown
    /// verdict; otherwise valid.
    public RunVerdict check(RunHistory runHistory, CheckLimits limits) {
        boolean siblings = keepsSiblings();
        List<GuaranteeCheck> promises = siblings ? new ArrayList<>() : checks();
        if (runHistory.isQuiescent() && !allowsLostWrites())
            promises.add(
                    siblings
                            ? new GuaranteeCheck.SiblingsKept()
                            : new GuaranteeCheck.Convergence(OptionalLong.empty()));
        return GuaranteeCheck.checkAll(promises, runHistory, limits);
    }

    /// Whether the table keeps concurrent values side by side.
    public boolean keepsSiblings() {
        return keepsSiblings(table);
    }

    private static boolean keepsSiblings(Guarantees table) {
        return table.policy()
                .quorum()
                .filter(quorum -> quorum.conflict() == ConflictRule.SIBLINGS)
                .isPresent();
    }

    /// The simplest check first, because its explanation is the shortest.
    private List<GuaranteeCheck> checks() {
        List<GuaranteeCheck> promises = new ArrayList<>();
        if (!table.policy().has(Trait.ONE_ORDER)) promises.addAll(quorumChecks());
        else if (table.policy().has(Trait.LINEARIZABLE) && !isLinearizable())
            promises.add(new GuaranteeCheck.Linearizable(false));
        promises.addAll(levelChecks());
        if (allowsLostWrites())
            promises.removeIf(check -> !(check instanceof GuaranteeCheck.SessionOrder));
        return promises;
    }

    private boolean allowsLostWrites() {
        return table.policy().has(Trait.LOSSY_FAILOVER) && isPromised();
    }

    /// Whether the level follows from the one at which clients read.
    public boolean isPromised() {
        return table.policy().consistency().isAtLeast(level);
    }

    private boolean isLinearizable() {
        return level.equals(Consistency.LINEARIZABLE);
    }

    /// The checks for overlapping quorums: reads that overlap with all writes, and reads that
    /// overlap with each other.
    private List<GuaranteeCheck> quorumChecks() {
        List<GuaranteeCheck> promises = new ArrayList<>();
        if (table.readsMeetWrites())
            promises.add(
                    new GuaranteeCheck.BoundedStaleness(
                            new StalenessBound(0, 0, StalenessBound.KnownSince.ACKNOWLEDGED)));
        if (2 * table.readQuorum() > table.policy().replicas())
            promises.add(
                    new GuaranteeCheck.BoundedStaleness(
                            new StalenessBound(0, 0, StalenessBound.KnownSince.READ)));
        return promises;
    }

    List<GuaranteeCheck> levelChecks() {
        EnumSet<SessionGuarantee> writes =
                EnumSet.range(
                        SessionGuarantee.MONOTONIC_WRITES, SessionGuarantee.WRITES_FOLLOW_READS);
        EnumSet<SessionGuarantee> all = EnumSet.allOf(SessionGuarantee.class);
        return switch (level) {
            case Consistency.Linearizable _ -> List.of(new GuaranteeCheck.Linearizable(true));
            case Consistency.Bounded(var staleness) ->
                    List.of(
                            new GuaranteeCheck.BoundedStaleness(
                                    new StalenessBound(staleness.toNanos(), 0)),
                            new GuaranteeCheck.SessionOrder(writes));
            case Consistency.Causal _ ->
                    List.of(new GuaranteeCheck.SessionOrder(all), new GuaranteeCheck.CausalOrder());
            case Consistency.ReadYourWrites _ ->
                    List.of(
                            new GuaranteeCheck.SessionOrder(
                                    with(writes, SessionGuarantee.READ_YOUR_WRITES)));
            case Consistency.MonotonicReads _ ->
                    List.of(
                            new GuaranteeCheck.SessionOrder(
                                    with(writes, SessionGuarantee.MONOTONIC_READS)));
            case Consistency.Eventual _ -> List.of(new GuaranteeCheck.SessionOrder(writes));
        };
    }

    private static EnumSet<SessionGuarantee> with(
            EnumSet<SessionGuarantee> some, SessionGuarantee more) {
        EnumSet<SessionGuarantee> all = some.clone();
        all.add(more);
        return all;
    }

    @Override
    public String toString() {
        return level.toString();
    }
}
