/// Decides which replicas and leaders move, and which shards split or merge. Everything here is a
/// function of a picture of the cluster; start at [Planner].
@NullMarked
package io.capstan.placement.balance;

import org.jspecify.annotations.NullMarked;
