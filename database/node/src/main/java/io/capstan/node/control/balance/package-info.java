/// Starts the moves, leader transfers, splits and merges that `io.capstan.placement.balance` plans.
/// It runs on the leader of the system group; start at [Balancer].
@NullMarked
package io.capstan.node.control.balance;

import org.jspecify.annotations.NullMarked;
