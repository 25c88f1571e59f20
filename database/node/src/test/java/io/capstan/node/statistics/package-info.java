@NullMarked
package io.capstan.node.statistics;

import org.jspecify.annotations.NullMarked;
