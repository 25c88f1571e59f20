/// The users of a secure cluster, and what they may do.
@NullMarked
package io.capstan.core.access;

import org.jspecify.annotations.NullMarked;
