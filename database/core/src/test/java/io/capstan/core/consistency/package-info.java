/// Tests of consistency levels and session tokens.
@NullMarked
package io.capstan.core.consistency;

import org.jspecify.annotations.NullMarked;
