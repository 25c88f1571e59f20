/// Anti-entropy: replicas come to hold the same mutations and the same rows.
///
/// | type | subject | source |
/// | --- | --- | --- |
/// | [AntiEntropy] | replicas exchange which mutations they hold, and fetch what is missing | Dynamo 4.7, CEP-45 |
/// | [MerkleSync], [MerkleResponder] | row by row, where the mutations alone do not tell | Dynamo 4.7 |
/// | [LostWriteSearch] | a restarted replica finds the writes that it had sent and not synced | |
/// | [ScheduledComparison] | when rows are compared although all members agree | |
@NullMarked
package io.capstan.replication.quorum.repair;

import org.jspecify.annotations.NullMarked;
