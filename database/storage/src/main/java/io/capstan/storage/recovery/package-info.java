/// Recovery of a replica after a restart from its log and its store.
@NullMarked
package io.capstan.storage.recovery;

import org.jspecify.annotations.NullMarked;
