package io.capstan.sim.invariant;

import io.capstan.core.request.Command;
import io.capstan.core.request.TransactionCommand;
import io.capstan.core.time.HybridTime;
import io.capstan.core.transaction.Attempt;
import io.capstan.kernel.actor.ActorAddress;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/// Checks that all shards that vote on a commit are told the same outcome, with the same time.
/// Clients notice a difference only if they happen to read the right rows.
public final class CommitAgreementCheck {
    private final ViolationCollector violations;
    private final Set<Attempt> voted = new TreeSet<>();
    private final Map<Attempt, Optional<HybridTime>> outcomes = new TreeMap<>();

    public CommitAgreementCheck(ViolationCollector violations) {
        this.violations = violations;
    }

    public void applied(ActorAddress replica, Command command) {
        if (command instanceof TransactionCommand.Prepare prepare
                && prepare.voteRequest().isPresent()) voted.add(prepare.attempt());
        if (!(command instanceof TransactionCommand.Finish finish)
                || !voted.contains(finish.attempt())) return;
        Optional<HybridTime> first =
                outcomes.computeIfAbsent(finish.attempt(), _ -> finish.commitTime());
        if (!first.equals(finish.commitTime()))
            violations.report(
                    ViolationCollector.AGREEMENT,
                    finish.attempt()
                            + " was "
                            + describe(first)
                            + ", but "
                            + replica
                            + " is told that it was "
                            + describe(finish.commitTime()));
    }

    private static String describe(Optional<HybridTime> commitTime) {
        return commitTime.map(time -> "committed at " + time).orElse("aborted");
    }
}
