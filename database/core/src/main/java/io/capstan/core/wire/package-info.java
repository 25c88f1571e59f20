/// The binary format of messages and log records: frames, writers, readers, and codecs for the
/// types of this module.
@NullMarked
package io.capstan.core.wire;

import org.jspecify.annotations.NullMarked;
