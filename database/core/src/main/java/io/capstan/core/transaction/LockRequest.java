package io.capstan.core.transaction;

import io.capstan.core.time.HybridTime;

/// Asks to lock what a read names before reading it.
///
/// - `pollMillis`: after waiting this long the leader reports who is in the way. The transaction
///   keeps its place in the queue and asks again.
/// - `snapshot`: the answer says whether the rows differ from those of this time; zero for none.
public record LockRequest(
        Attempt attempt, LockMode mode, WaitPolicy policy, int pollMillis, HybridTime snapshot) {}
