/// The cluster version: which wire, log and storage formats nodes may write.
@NullMarked
package io.capstan.core.format;

import org.jspecify.annotations.NullMarked;
