package io.capstan.sim.transaction;

import io.capstan.checker.bank.BankChecker;
import io.capstan.checker.bank.BankRead;
import io.capstan.checker.bank.BankRules;
import io.capstan.checker.history.Value;
import io.capstan.checker.linearizability.CheckLimits;
import io.capstan.checker.report.AnomalyReport;
import io.capstan.checker.transaction.IsolationLevel;
import io.capstan.checker.transaction.Step;
import io.capstan.checker.transaction.Transaction;
import io.capstan.checker.transaction.TransactionChecker;
import io.capstan.core.transaction.Isolation;
import io.capstan.sim.invariant.ViolationCollector;
import io.capstan.sim.swarm.TransactionPlan.Program;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/// Collects the runs of transactions, and checks them at the end for the anomalies that their level
/// forbids.
///
/// Every history must also keep each client's order. Serializable transactions that were checked at
/// their commit, or used commit wait, must keep the order of real time.
public final class IsolationCheck {
    private record History(
            IsolationLevel level, List<Transaction> all, List<Transaction> inRealTime) {}

    private static final BankRules BANK = new BankRules(OptionalLong.of(0), true);

    private final ViolationCollector violations;
    private final Optional<IsolationLevel> claimed;
    private final Map<Program, History> histories = new EnumMap<>(Program.class);

    /// `claimed`: a level to check instead of that of the transactions.
    public IsolationCheck(ViolationCollector violations, Optional<IsolationLevel> claimed) {
        this.violations = violations;
        this.claimed = claimed;
    }

    public static IsolationLevel levelOf(Isolation isolation) {
        return switch (isolation) {
            case SERIALIZABLE -> IsolationLevel.SERIALIZABLE;
            case SNAPSHOT -> IsolationLevel.SNAPSHOT_ISOLATION;
            case READ_COMMITTED -> IsolationLevel.READ_COMMITTED;
        };
    }

    /// The first transaction of a program sets its level.
    public void add(
            Program program, IsolationLevel level, Transaction transaction, boolean isInRealTime) {
        if (program == Program.BANK) {
            checkBalances(transaction, level);
            return;
        }
        History history =
                histories.computeIfAbsent(
                        program, _ -> new History(level, new ArrayList<>(), new ArrayList<>()));
        history.all().add(transaction);
        if (isInRealTime || !transaction.span().isOk()) history.inRealTime().add(transaction);
    }

    private void checkBalances(Transaction read, IsolationLevel level) {
        if (!read.span().isOk() || read.steps().isEmpty()) return;
        Map<Value, Value> balances = new LinkedHashMap<>();
        for (Step step : read.steps()) balances.put(step.key(), step.value());
        judge(
                Program.BANK,
                BankChecker.check(
                        List.of(new BankRead(read.span(), balances)), BANK, claimed.orElse(level)));
    }

    void report(String what) {
        violations.report(ViolationCollector.ISOLATION, what);
    }

    /// Reports a violation; returns why a check could not be completed, if so.
    public Optional<String> checkWholeHistory() {
        if (violations.hasViolation()) return Optional.empty();
        List<String> undecided = new ArrayList<>();
        histories.forEach((program, history) -> {
            check(
                            program,
                            history.all(),
                            claimed.orElse(history.level().with(IsolationLevel.Order.PROCESS)))
                    .ifPresent(undecided::add);
            if (history.level().equals(IsolationLevel.SERIALIZABLE))
                check(program, history.inRealTime(), IsolationLevel.STRICT_SERIALIZABLE)
                        .ifPresent(undecided::add);
        });
        return undecided.stream().findFirst();
    }

    private Optional<String> check(
            Program program, List<Transaction> history, IsolationLevel level) {
        if (history.stream().noneMatch(each -> each.span().isOk())) return Optional.empty();
        return judge(
                program,
                program == Program.RW_REGISTER
                        ? TransactionChecker.rwRegister(history, level, CheckLimits.standard())
                        : TransactionChecker.listAppend(history, level, CheckLimits.standard()));
    }

    private Optional<String> judge(Program program, AnomalyReport result) {
        if (result.violations().isEmpty()) return result.undecided();
        report(
                program.label()
                        + " violates "
                        + result.guarantee()
                        + " with "
                        + result.violationNames()
                        + ":\n"
                        + String.join("\n", result.violations().getFirst().lines()));
        return Optional.empty();
    }
}
