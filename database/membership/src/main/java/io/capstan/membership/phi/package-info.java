/// Phi accrual failure detection: computes how unlikely the silence on a link is, given the
/// heartbeats received on it before.
///
/// Phi is the negative decimal logarithm of the probability that a live peer is silent for this
/// long. At phi 8, one such silence in a hundred million is a false alarm.
///
/// **The distribution** is exponential with two parameters, fitted by moments: a heartbeat arrives
/// no sooner than `mean - deviation`, and its further delay is memoryless. This matches regular
/// heartbeats with random losses: each further interval of silence is as unlikely as the one
/// before. A normal distribution (the paper's example, and Akka's choice) has far too thin a tail
/// for that and suspects a peer after two or three lost heartbeats in a row. An exponential
/// distribution without an offset (Cassandra's choice) treats perfectly regular heartbeats as if
/// they were irregular.
///
/// Hayashibara, Défago, Yared, Katayama, "The phi accrual failure detector" (2004).
@NullMarked
package io.capstan.membership.phi;

import org.jspecify.annotations.NullMarked;
