/// Tests of versions and their conflict rules.
@NullMarked
package io.capstan.core.version;

import org.jspecify.annotations.NullMarked;
