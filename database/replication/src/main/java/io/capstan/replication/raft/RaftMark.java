package io.capstan.replication.raft;

import io.capstan.kernel.trace.CoverageMark;
import io.capstan.replication.log.LogMark;
import java.util.List;
import java.util.stream.Stream;

/// What Raft's elections must do at least once in a test campaign: a row of the transition table of
/// this package, or a branch that is easily wrong. The simulator prints these names.
enum RaftMark implements CoverageMark {
    PRE_VOTE_STARTED,
    PRE_VOTE_WON,
    PRE_VOTE_REFUSED_STICKY,
    PRE_VOTE_REFUSED_LOG,
    ELECTION_STARTED,
    ELECTION_WON,
    VOTE_GRANTED,
    VOTE_REFUSED_LOG,
    VOTE_REFUSED_ALREADY_CAST,
    VOTE_IGNORED_STICKY,
    VOTE_IGNORED_AFTER_RESTART,
    LEARNER_VOTED,
    LEARNER_KNOCKED,
    TRANSFER_DONE;

    /// These, and all marks of the shared parts.
    static List<CoverageMark> all() {
        return Stream.<CoverageMark>concat(Stream.of(values()), Stream.of(LogMark.values()))
                .toList();
    }
}
