/// The trace context that a request carries.
@NullMarked
package io.capstan.core.trace;

import org.jspecify.annotations.NullMarked;
