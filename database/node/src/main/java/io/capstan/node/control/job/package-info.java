/// How a kind of job plugs into the cluster's one job runner, and the kinds that move replicas.
///
/// A [JobKind] derives the next [JobStep] of a job from the catalog. A request or a [JobSource]
/// starts a [NewJob].
///
/// | kind | does |
/// | --- | --- |
/// | [MoveJob] | moves one replica |
/// | [LeaderJob] | transfers the leadership of one shard |
/// | [DrainJob] | starts moves until a node is empty |
/// | [HealJob] | starts those moves off a dead node that lose nothing |
@NullMarked
package io.capstan.node.control.job;

import org.jspecify.annotations.NullMarked;
