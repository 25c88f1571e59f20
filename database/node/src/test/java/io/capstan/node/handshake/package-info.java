@NullMarked
package io.capstan.node.handshake;

import org.jspecify.annotations.NullMarked;
