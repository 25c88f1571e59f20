/// How the answers of replicas that may lie reach a client. An answer counts once f+1 voters of its
/// shard have given it, because one of them is honest (Castro and Liskov 1999, section 4.1).
///
/// ```
/// client ── SessionKey, Request ─▶ router ── SessionKey, Request ─▶ every voter
/// client ◀─ Attestation ────────── router ◀─ VoterAnswer ────────── every voter
/// client ◀─ Outcome ────────────── router, once f+1 answers are equal
/// ```
///
/// Each voter authenticates its [Statement] twice: for the router, and for the client, which checks
/// it with the [Roster]. A client that sends no key gets only the outcome, and trusts the router.
@NullMarked
package io.capstan.core.attest;

import org.jspecify.annotations.NullMarked;
