package io.capstan.saga.store;

/// A saga as one transaction has read or written it.
public record StoredSaga(SagaPlan plan, SagaRecord record) {}
