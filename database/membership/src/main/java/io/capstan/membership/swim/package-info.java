/// SWIM with Lifeguard: the members probe each other in turn and share the results by gossip.
///
/// | state of a member | event | next state | reason |
/// | --- | --- | --- | --- |
/// | alive | no answer in a whole period, directly or through others | suspected | the probe failed |
/// | alive, suspected | an update says that it is suspected or dead | as in the update | gossip |
/// | suspected | the suspicion expires | dead | it was not refuted |
/// | suspected, dead | the member says that it is alive, with a higher incarnation | alive | it was refuted |
///
/// Invariants: of two updates about a member, the one with the higher incarnation counts, and with
/// equal incarnations the worse state. So members that have received the same updates have the same
/// view, whatever the order of arrival. Only a member itself raises its incarnation. Gossip never
/// adds or removes members: dead members are still probed in their turn like all others, and told
/// about their state.
///
/// Das, Gupta, Motivala, "SWIM: Scalable Weakly-consistent Infection-style Process Group Membership
/// Protocol" (2002); Dadgar, Phillips, Currey, "Lifeguard: Local Health Awareness for More Accurate
/// Failure Detection" (2017).
@NullMarked
package io.capstan.membership.swim;

import org.jspecify.annotations.NullMarked;
