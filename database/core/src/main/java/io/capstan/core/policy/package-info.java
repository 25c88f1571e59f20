/// Table policies: their options, how they are parsed, and the guarantees that follow from them.
@NullMarked
package io.capstan.core.policy;

import org.jspecify.annotations.NullMarked;
