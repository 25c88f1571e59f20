package io.capstan.checker.bank;

import java.util.OptionalLong;

/// What every read of a bank must show.
///
/// @param total the sum of all balances; if absent, the reads must only agree on one
public record BankRules(OptionalLong total, boolean allowsNegativeBalances) {
    /// This total, and no negative balance.
    public static BankRules ofTotal(long total) {
        return new BankRules(OptionalLong.of(total), false);
    }
}
