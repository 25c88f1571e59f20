package io.capstan.replication.paxos;

import io.capstan.kernel.trace.CoverageMark;

/// What Paxos replicas must do at least once in a test campaign, beside the marks of the shared
/// parts.
enum PaxosMark implements CoverageMark {
    // Phase one.
    PROPOSER_TOO_FAR_BEHIND,
    PREPARE_IGNORED_UNDER_LEASE,
    PREPARE_REFUSED,
    PROMISE_IN_PAGES,
    PHASE_ONE_OVER_CONFIGURATIONS,
    BALLOT_WON,
    BALLOT_WON_BY_TRANSFER,
    CHOSEN_SLOTS_LEARNED,
    VALUE_PROPOSED_AGAIN,
    GAP_FILLED_WITH_NO_OP,
    OUTDATED_VALUE_DROPPED,
    // Phase two.
    COMMAND_HELD_BACK,
    ACCEPT_REJECTED,
    OLDER_SLOT_KEPT,
    SLOT_ACCEPTED_OUT_OF_ORDER,
    SLOT_CHOSEN_OUT_OF_ORDER,
    GAP_CLOSED
}
