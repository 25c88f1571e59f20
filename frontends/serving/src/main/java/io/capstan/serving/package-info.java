/// What a gateway is, and what its node gives it. Start with [io.capstan.serving.GatewayNode].
///
/// A gateway is pure code. All of it runs on its node's event loop, where nothing waits.
@NullMarked
package io.capstan.serving;

import org.jspecify.annotations.NullMarked;
