/// What a node reports about itself: trace contexts, events and coverage marks.
@NullMarked
package io.capstan.core.trace;

import org.jspecify.annotations.NullMarked;
