package io.capstan.membership.swim;

import io.capstan.kernel.trace.CoverageMark;

/// The coverage marks of SWIM.
public enum SwimMark implements CoverageMark {
    /// A member did not answer in time, so others were asked to ping it.
    PROBED_THROUGH_OTHERS,
    /// A member that was asked to ping another forwarded its answer.
    ANSWER_PASSED_ON,
    /// A member that was asked to ping another reported that it got no answer either.
    NO_ANSWER_PASSED_ON,
    /// This node's own probe of a member failed, so it suspects the member.
    PROBED_IN_VAIN,
    /// Another member's own probe led to the same suspicion.
    SUSPICION_CONFIRMED,
    /// A suspicion expired without being refuted.
    SUSPICION_OVER,
    /// This node learned that others suspect it or consider it dead, and refuted that.
    REFUTED_OWN_DEATH,
    /// This node was paused itself and did not count the pause against others.
    OWN_LATENESS_FORGIVEN
}
