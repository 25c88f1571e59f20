/// Tests of the planner.
@NullMarked
package io.capstan.placement.balance;

import org.jspecify.annotations.NullMarked;
