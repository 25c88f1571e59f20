/// The interfaces of a replication protocol and of the state machine that all protocols drive.
@NullMarked
package io.capstan.kernel.protocol;

import org.jspecify.annotations.NullMarked;
