/// The memory budget that all parts of a node share.
@NullMarked
package io.capstan.core.memory;

import org.jspecify.annotations.NullMarked;
