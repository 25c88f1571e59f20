package io.capstan.saga.store;

import io.capstan.client.saga.SagaStatus;
import io.capstan.core.Bytes;
import java.util.List;

/// Summaries of sagas, the newest first. `next` is where to continue, or empty at the end. A page
/// can be short although more follow.
public record SagaListing(List<SagaStatus> sagas, Bytes next) {}
