/// What the consistency levels are worth: for each one a history that it allows and the next
/// stronger one forbids, and how long its reads take.
@NullMarked
package io.capstan.sim.level;

import org.jspecify.annotations.NullMarked;
