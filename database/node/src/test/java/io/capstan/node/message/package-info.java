@NullMarked
package io.capstan.node.message;

import org.jspecify.annotations.NullMarked;
