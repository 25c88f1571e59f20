package io.capstan.saga.engine;

import io.capstan.client.saga.SagaState;
import java.util.Map;

/// What one node does with sagas.
///
/// @param needingDecision those of the running ones in which something keeps failing
/// @param ended how many it has ended since it started, by their state; also how many it has paused
public record SagaCounts(int running, int needingDecision, Map<SagaState, Long> ended) {}
