/// The rows in which the cluster keeps its sagas, and the transactions that change them. Start with
/// [io.capstan.saga.store.SagaKeys].
@NullMarked
package io.capstan.saga.store;

import org.jspecify.annotations.NullMarked;
