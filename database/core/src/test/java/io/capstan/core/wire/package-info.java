/// Tests of codecs, including data of past releases.
@NullMarked
package io.capstan.core.wire;

import org.jspecify.annotations.NullMarked;
