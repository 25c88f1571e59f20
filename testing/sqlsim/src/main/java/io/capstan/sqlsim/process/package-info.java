/// The part of a node's process that serves SQL, with threads and time under the simulator's
/// control.
@NullMarked
package io.capstan.sqlsim.process;

import org.jspecify.annotations.NullMarked;
