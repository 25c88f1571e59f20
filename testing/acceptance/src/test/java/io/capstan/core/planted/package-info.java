/// Code that breaks the rules for pure modules on purpose, to show that the tests find it.
@NullMarked
package io.capstan.core.planted;

import org.jspecify.annotations.NullMarked;
