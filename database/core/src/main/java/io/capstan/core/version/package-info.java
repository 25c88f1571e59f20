/// The rows of leaderless tables: their versions, and how concurrent versions are merged.
@NullMarked
package io.capstan.core.version;

import org.jspecify.annotations.NullMarked;
