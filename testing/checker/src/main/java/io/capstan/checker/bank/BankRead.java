package io.capstan.checker.bank;

import io.capstan.checker.history.MalformedHistoryException;
import io.capstan.checker.history.OperationSpan;
import io.capstan.checker.history.RecordedOperation;
import io.capstan.checker.history.Value;
import io.capstan.checker.report.Anomaly;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/// A successful read of all accounts in one transaction.
///
/// @param balances by account: a whole number, or nil if the account had no balance
public record BankRead(OperationSpan span, Map<Value, Value> balances) {
    public BankRead {
        balances = Collections.unmodifiableMap(new LinkedHashMap<>(balances));
    }

    /// The successful reads among the operations of a file.
    public static List<BankRead> among(List<RecordedOperation> operations)
            throws MalformedHistoryException {
        List<BankRead> reads = new ArrayList<>();
        for (RecordedOperation operation : operations) {
            if (operation.function().equals("transfer")) continue;
            if (!operation.function().equals("read"))
                throw operation.unknownFunction("bank", ":transfer and :read");
            if (operation.span().isOk())
                reads.add(new BankRead(operation.span(), parseBalances(operation)));
        }
        return reads;
    }

    private static Map<Value, Value> parseBalances(RecordedOperation read)
            throws MalformedHistoryException {
        Map<Value, Value> balances = new LinkedHashMap<>();
        if (read.result() instanceof Value.MapValue(var entries)) {
            balances.putAll(entries);
        } else if (read.result() instanceof Value.VectorValue(var elements)) {
            elements.forEach(balance -> balances.put(Value.of(balances.size()), balance));
        } else {
            throw read.wrongResult("a map from accounts to balances");
        }
        if (!balances.values().stream()
                .allMatch(balance -> balance.isNil() || balance instanceof Value.IntegerValue)) {
            throw read.wrongResult("balances that are whole numbers of 64 bits");
        }
        return balances;
    }

    BigInteger total() {
        BigInteger total = BigInteger.ZERO;
        for (Value balance : balances.values()) {
            if (balance instanceof Value.IntegerValue(long amount))
                total = total.add(BigInteger.valueOf(amount));
        }
        return total;
    }

    /// The first account with such a balance.
    Optional<Value> accountWith(Predicate<Value> balance) {
        return balances.entrySet().stream()
                .filter(entry -> balance.test(entry.getValue()))
                .map(Map.Entry::getKey)
                .findFirst();
    }

    String describe() {
        return "process " + span.process() + "'s read (events " + span.events() + ")";
    }

    Anomaly.Operation operation() {
        return new Anomaly.Operation(
                "",
                span,
                List.of("read " + new Value.MapValue(new LinkedHashMap<>(balances)).abbreviated()));
    }
}
