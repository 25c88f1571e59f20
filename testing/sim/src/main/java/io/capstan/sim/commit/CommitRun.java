package io.capstan.sim.commit;

import io.capstan.checker.bank.BankChecker;
import io.capstan.checker.bank.BankRead;
import io.capstan.checker.bank.BankRules;
import io.capstan.checker.history.OperationOutcome;
import io.capstan.checker.history.OperationSpan;
import io.capstan.checker.history.Value;
import io.capstan.checker.report.AnomalyReport;
import io.capstan.checker.transaction.IsolationLevel;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// One seeded run of a transfer, in which A gives 10 each to B and C, and its verdict.
///
/// - `story`: what the shards did, with the times.
/// - `waitedDuringFault`: the shards in doubt after the fault has lasted [#FAULT_SECONDS].
/// - `neverEnded`: those still in doubt as long after the network has healed.
/// - `balances`: of A, B and C in the end. Each began with 100.
/// - `report`: what the checker of banks says about them; empty while a shard is in doubt, since
///   its row cannot be read.
public record CommitRun(
        long seed,
        List<String> story,
        List<String> waitedDuringFault,
        List<String> neverEnded,
        List<Long> balances,
        Optional<AnomalyReport> report) {
    public static final int FAULT_SECONDS = 10;

    private static final long BALANCE = 100;
    private static final List<Long> TRANSFER = List.of(-20L, 10L, 10L);

    /// The protocol of a run.
    public enum Form {
        TEXTBOOK_2PC,
        TEXTBOOK_3PC,
        /// What `commit=3pc` runs.
        E3PC
    }

    /// The fault of a run.
    public enum Failure {
        COORDINATOR_DIES,
        PARTITION
    }

    public static CommitRun of(Form form, Failure failure, long seed) {
        Sites sites = new Sites(seed, failure);
        switch (form) {
            case TEXTBOOK_2PC -> new TextbookCommit(sites, false).start();
            case TEXTBOOK_3PC -> new TextbookCommit(sites, true).start();
            case E3PC -> new QuorumCommit(sites).start();
        }
        sites.runFor(FAULT_SECONDS * 1_000L);
        List<String> waited = sites.shardsInDoubt();
        sites.heal();
        sites.runFor(FAULT_SECONDS * 1_000L);
        List<String> neverEnded = sites.shardsInDoubt();
        List<Long> balances =
                Sites.SHARDS.stream()
                        .map(shard ->
                                BALANCE
                                        + (sites.state(shard) == SiteState.COMMITTED
                                                ? TRANSFER.get(shard - 1)
                                                : 0))
                        .toList();
        return new CommitRun(
                seed,
                sites.story(),
                waited,
                neverEnded,
                balances,
                neverEnded.isEmpty() ? Optional.of(check(balances)) : Optional.empty());
    }

    private static AnomalyReport check(List<Long> balances) {
        Map<Value, Value> accounts = new LinkedHashMap<>();
        for (int shard : Sites.SHARDS)
            accounts.put(Value.of(Sites.name(shard)), Value.of(balances.get(shard - 1)));
        return BankChecker.check(
                List.of(new BankRead(OperationSpan.of(1, OperationOutcome.OK, 1, 2), accounts)),
                BankRules.ofTotal(BALANCE * balances.size()),
                IsolationLevel.SERIALIZABLE);
    }

    public boolean isBlocked() {
        return !neverEnded.isEmpty();
    }

    /// Whether some shards have committed and others have not.
    public boolean isSplit() {
        return report.filter(found -> !found.violations().isEmpty()).isPresent();
    }
}
