/// Overload protection: decides which work is delayed or refused when there is more than a node can
/// do, so that the rest still succeeds.
@NullMarked
package io.capstan.overload;

import org.jspecify.annotations.NullMarked;
