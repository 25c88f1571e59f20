@NullMarked
package io.capstan.node.control.epoch;

import org.jspecify.annotations.NullMarked;
