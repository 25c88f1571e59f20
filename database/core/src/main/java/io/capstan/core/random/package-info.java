/// Random numbers as an input: one seeded stream for each component.
@NullMarked
package io.capstan.core.random;

import org.jspecify.annotations.NullMarked;
