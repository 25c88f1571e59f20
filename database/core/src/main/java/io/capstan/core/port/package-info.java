/// The five interfaces that a real server and the simulator implement differently: network, disk,
/// key-value store, clock and random numbers.
@NullMarked
package io.capstan.core.port;

import org.jspecify.annotations.NullMarked;
