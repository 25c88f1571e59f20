/// Runs the engine of sagas in a node, and answers the clients' requests about them.
@NullMarked
package io.capstan.server.saga;

import org.jspecify.annotations.NullMarked;
