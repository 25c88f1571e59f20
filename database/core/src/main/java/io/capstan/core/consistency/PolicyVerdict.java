package io.capstan.core.consistency;

import io.capstan.core.policy.PolicyCheck;
import java.util.List;

/// The name that [PolicyCheck] had at first; programs that use it go on working.
///
/// @deprecated use [PolicyCheck]
@Deprecated
public sealed interface PolicyVerdict {
    /// The policy, where the table can be had; throws [IllegalArgumentException] where not.
    TablePolicy accepted();

    record Accepted(TablePolicy policy, List<String> notices) implements PolicyVerdict {
        public Accepted {
            notices = List.copyOf(notices);
        }

        @Override
        public TablePolicy accepted() {
            return policy;
        }
    }

    record Refused(String reason, String nearest) implements PolicyVerdict {
        @Override
        public TablePolicy accepted() {
            throw new IllegalArgumentException(toString());
        }

        @Override
        public String toString() {
            return new PolicyCheck.Refused(reason, nearest).toString();
        }
    }
}
