/// The ports that clients and nodes share: the network and random numbers. A real process and the
/// simulator implement them differently.
@NullMarked
package io.capstan.core.port;

import org.jspecify.annotations.NullMarked;
