package io.capstan.checker.bank;

import io.capstan.checker.history.Value;
import io.capstan.checker.report.Anomaly;
import io.capstan.checker.report.AnomalyReport;
import io.capstan.checker.report.ReportFigure;
import io.capstan.checker.transaction.IsolationLevel;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Predicate;

/// Checks that transfers neither create nor destroy money, and overdraw no account. Levels up to
/// read committed allow both, through read skew and lost updates.
public final class BankChecker {
    private final List<BankRead> reads;
    private final List<ReportFigure> figures = new ArrayList<>();

    private BankChecker(List<BankRead> reads) {
        this.reads = reads;
    }

    public static AnomalyReport check(List<BankRead> reads, BankRules rules, IsolationLevel level) {
        String guarantee = "balances as " + level.label() + " requires";
        if (reads.isEmpty())
            return AnomalyReport.unknown(
                    guarantee, "no read succeeded, so there is nothing to check");
        BankChecker checker = new BankChecker(reads);
        checker.figures.add(ReportFigure.of("read-count", reads.size()));
        List<Anomaly> violations = new ArrayList<>();
        List<Anomaly> allowed = new ArrayList<>();
        List<Anomaly> byLevel = level.isAboveReadCommitted() ? violations : allowed;
        checker.wrongTotal(rules.total()).ifPresent(byLevel::add);
        checker.wrongBalance("nil-balance", Value::isNil).ifPresent(violations::add);
        if (!rules.allowsNegativeBalances()) {
            checker.wrongBalance(
                            "negative-value",
                            balance ->
                                    balance instanceof Value.IntegerValue(long amount)
                                            && amount < 0)
                    .ifPresent(byLevel::add);
        }
        return new AnomalyReport(guarantee, violations, allowed, Optional.empty(), checker.figures);
    }

    private Optional<Anomaly> wrongTotal(OptionalLong given) {
        BankRead first = reads.getFirst();
        BigInteger total =
                given.isPresent() ? BigInteger.valueOf(given.getAsLong()) : first.total();
        figures.add(new ReportFigure("total", Value.of(total)));
        return firstOf("wrong-total", read -> !read.total().equals(total))
                .map(read -> {
                    String expected =
                            given.isPresent() ? "the bank holds " : first.describe() + " found ";
                    return new Anomaly(
                            "wrong-total",
                            List.of(
                                    read.describe()
                                            + " found a total of "
                                            + read.total()
                                            + ", but "
                                            + expected
                                            + total
                                            + ", and transfers do not change it."),
                            List.of(),
                            given.isPresent()
                                    ? List.of(read.operation())
                                    : List.of(first.operation(), read.operation()));
                });
    }

    private Optional<Anomaly> wrongBalance(String name, Predicate<Value> isWrong) {
        return firstOf(name, read -> read.accountWith(isWrong).isPresent())
                .map(read -> {
                    Value runRecord = read.accountWith(isWrong).orElseThrow();
                    return new Anomaly(
                            name,
                            List.of(
                                    read.describe()
                                            + " found the balance "
                                            + read.balances().get(runRecord)
                                            + " in account "
                                            + runRecord
                                            + "."),
                            List.of(),
                            List.of(read.operation()));
                });
    }

    /// Also counts all such reads.
    private Optional<BankRead> firstOf(String name, Predicate<BankRead> isWrong) {
        List<BankRead> wrong = reads.stream().filter(isWrong).toList();
        if (!wrong.isEmpty()) figures.add(ReportFigure.of(name + "-count", wrong.size()));
        return wrong.stream().findFirst();
    }
}
