/// The decisions about the cluster: creating, altering and dropping tables, changing roles, raising
/// the version, running jobs, and placing, moving and replacing replicas.
///
/// Each decision is computed from the node's copy in [io.capstan.node.catalog], which may be old.
/// It is sent as a conditional change, which fails if what it was computed from has changed.
///
/// | actor | runs on | does |
/// | --- | --- | --- |
/// | [ClusterOperations] | the node that a client asks | one change of the system table for each request |
/// | [JobRunner] | the leader of the system group | the steps of jobs and policy changes |
/// | [ReplicaReplacer] | a node that has lost a replica | asks the replica's group for a new one |
@NullMarked
package io.capstan.node.control;

import org.jspecify.annotations.NullMarked;
