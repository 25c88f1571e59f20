@NullMarked
package io.capstan.node.recovery;

import org.jspecify.annotations.NullMarked;
