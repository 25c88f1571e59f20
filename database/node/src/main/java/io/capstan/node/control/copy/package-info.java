/// The online copy of a table: a job that fills a hidden table from the feed of the source, fences
/// the source, and gives the name to the copy (decision 35).
///
/// | type | subject |
/// | --- | --- |
/// | [CopyJob] | the stages, each a conditional write to the system table |
/// | [CopyRows], [Checkpoint] | those rows, and what the job stores for its next owner |
/// | [Copier], [TargetWrites], [LastRound], [CopyCalls] | the requests that move the rows |
///
/// `CopyGate` stops the requests of a fenced table, and `ReplicaFences` drains its replicas.
///
/// # Invariants
///
/// 1. *The writes of a copy to one row take effect in their order*, also across its owners: a write
///    follows another only once that is done or has expired.
/// 2. *The name moves only after every node has confirmed the fence*, and the feed has been read
///    after that. So the copy has every write that was acknowledged, or that a read has seen.
/// 3. *No replica of the copy answers without the copied rows.*
@NullMarked
package io.capstan.node.control.copy;

import org.jspecify.annotations.NullMarked;
