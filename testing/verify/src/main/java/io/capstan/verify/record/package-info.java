/// Records the operations of clients and their outcomes: the history of a run.
@NullMarked
package io.capstan.verify.record;

import org.jspecify.annotations.NullMarked;
