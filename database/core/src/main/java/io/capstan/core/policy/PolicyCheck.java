package io.capstan.core.policy;

import io.capstan.core.consistency.TablePolicy;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;

/// The result of parsing the options of a table.
public sealed interface PolicyCheck {
    /// Returns the policy of a valid table. Throws [IllegalArgumentException] with the reason and
    /// the nearest valid setting otherwise.
    default TablePolicy orElseThrow() {
        return switch (this) {
            case Accepted accepted -> accepted.policy();
            case Refused refused -> throw new IllegalArgumentException(refused.toString());
        };
    }

    /// The options are valid. `notices` are remarks about choices that work but have no benefit.
    record Accepted(TablePolicy policy, List<String> notices) implements PolicyCheck {
        public Accepted {
            notices = List.copyOf(notices);
        }
    }

    /// The options are invalid: the reason, and the nearest valid setting as `key=value`.
    record Refused(String reason, String nearest) implements PolicyCheck {
        /// The refused options with the nearest setting; with the first, if it offers several.
        public SortedMap<String, String> appliedTo(Map<String, String> options) {
            return Advice.follow(options, nearest);
        }

        @Override
        public String toString() {
            return reason + "; nearest valid setting: " + nearest;
        }
    }
}
