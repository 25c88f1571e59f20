/// Writes the changes of a feed as lines of JSON, and keeps its cursor in a file.
@NullMarked
package io.capstan.transfer.change;

import org.jspecify.annotations.NullMarked;
