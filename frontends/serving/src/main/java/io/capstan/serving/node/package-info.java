/// Connects gateways to the host of their node, in a server and in the simulator alike.
@NullMarked
package io.capstan.serving.node;

import org.jspecify.annotations.NullMarked;
