@NullMarked
package io.capstan.node.control;

import org.jspecify.annotations.NullMarked;
