/// Checks histories of a lock for linearizability.
@NullMarked
package io.capstan.checker.mutex;

import org.jspecify.annotations.NullMarked;
