@NullMarked
package io.capstan.node.actor;

import org.jspecify.annotations.NullMarked;
