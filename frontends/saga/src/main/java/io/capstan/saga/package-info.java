/// Stores and runs sagas, as a client of the cluster. Start with
/// [io.capstan.saga.engine.SagaEngine]; `frontends/design/sagas.md` explains the protocol.
@NullMarked
package io.capstan.saga;

import org.jspecify.annotations.NullMarked;
