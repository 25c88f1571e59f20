/// Directed graphs and their shortest cycles. A cycle proves that a required order does not exist.
@NullMarked
package io.capstan.checker.graph;

import org.jspecify.annotations.NullMarked;
