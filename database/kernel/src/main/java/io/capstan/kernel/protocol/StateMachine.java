package io.capstan.kernel.protocol;

import io.capstan.core.request.Command;
import io.capstan.core.request.Query;
import io.capstan.core.request.Result;
import io.capstan.core.time.HybridTime;

/// Defines what commands and queries do, for every protocol. Deterministic: the same state and
/// command give the same result and next state.
public interface StateMachine {
    /// Applies the command at `stamp`. The caller has already handled retries, expiry and key
    /// bounds.
    Result apply(HybridTime stamp, Command command, RowView state, RowWrites out);

    /// Answers a query from the given state. The answer is bounded in rows and bytes.
    Result read(Query query, RowView state);
}
