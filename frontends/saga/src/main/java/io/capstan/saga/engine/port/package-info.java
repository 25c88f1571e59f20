/// What the engine needs of its node. The server and the simulator implement it.
@NullMarked
package io.capstan.saga.engine.port;

import org.jspecify.annotations.NullMarked;
