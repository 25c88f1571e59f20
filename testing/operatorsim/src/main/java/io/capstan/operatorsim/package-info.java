/// One simulated operator for all workloads, and the table of what it has done to which kind of
/// table.
@NullMarked
package io.capstan.operatorsim;

import org.jspecify.annotations.NullMarked;
