/// What a node records about a request, and which rare paths it has taken.
@NullMarked
package io.capstan.kernel.trace;

import org.jspecify.annotations.NullMarked;
