/// The memory budget that all parts of a node share.
@NullMarked
package io.capstan.kernel.memory;

import org.jspecify.annotations.NullMarked;
