/// The bytes of sagas, as the cluster stores them and as they travel between clients and nodes.
@NullMarked
package io.capstan.client.saga.wire;

import org.jspecify.annotations.NullMarked;
