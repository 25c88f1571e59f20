/// Checks a run against the guarantees of its table.
@NullMarked
package io.capstan.verify.judge;

import org.jspecify.annotations.NullMarked;
