/// The schedule of faults: drawn from a seed, printable, and the same every time.
@NullMarked
package io.capstan.verify.plan;

import org.jspecify.annotations.NullMarked;
