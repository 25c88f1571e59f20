@NullMarked
package io.capstan.node.replica;

import org.jspecify.annotations.NullMarked;
