/// Where a gateway keeps its own rows and its definitions.
@NullMarked
package io.capstan.serving.store;

import org.jspecify.annotations.NullMarked;
