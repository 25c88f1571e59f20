/// Chooses the operations of clients, and records their totals and the times of faults.
@NullMarked
package io.capstan.verify.record;

import org.jspecify.annotations.NullMarked;
