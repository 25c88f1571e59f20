/// What an operator does to a cluster.
@NullMarked
package io.capstan.operatorsim.operation;

import org.jspecify.annotations.NullMarked;
