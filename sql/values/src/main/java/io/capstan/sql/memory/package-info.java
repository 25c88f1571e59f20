/// The memory that all SQL sessions of a node share. A statement charges its session, and a session
/// its node. Sizes are estimates of the heap.
@NullMarked
package io.capstan.sql.memory;

import org.jspecify.annotations.NullMarked;
