/// What a saga is and how far it has come, as plain data. Start with
/// [io.capstan.client.saga.SagaDefinition]. The module `saga` runs them.
@NullMarked
package io.capstan.client.saga;

import org.jspecify.annotations.NullMarked;
