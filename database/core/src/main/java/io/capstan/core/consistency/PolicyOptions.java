package io.capstan.core.consistency;

import io.capstan.core.policy.PolicyCheck;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;

/// The place where [io.capstan.core.policy.PolicyOptions] was at first; programs that use it go on
/// working.
///
/// @deprecated use [io.capstan.core.policy.PolicyOptions]
@Deprecated
public final class PolicyOptions {
    public static final int MAX_REPLICAS = io.capstan.core.policy.PolicyOptions.MAX_REPLICAS;
    public static final int MAX_SHARDS = io.capstan.core.policy.PolicyOptions.MAX_SHARDS;
    public static final Duration MIN_VERSION_AGE =
            io.capstan.core.policy.PolicyOptions.MIN_VERSION_AGE;
    public static final Duration MAX_VERSION_AGE =
            io.capstan.core.policy.PolicyOptions.MAX_VERSION_AGE;

    private PolicyOptions() {}

    public static List<String> names() {
        return io.capstan.core.policy.PolicyOptions.names();
    }

    public static PolicyVerdict read(Map<String, String> options) {
        return switch (io.capstan.core.policy.PolicyOptions.parse(options)) {
            case PolicyCheck.Accepted(TablePolicy policy, List<String> notices) ->
                    new PolicyVerdict.Accepted(policy, notices);
            case PolicyCheck.Refused(String reason, String nearest) ->
                    new PolicyVerdict.Refused(reason, nearest);
        };
    }

    public static SortedMap<String, String> print(TablePolicy policy) {
        return io.capstan.core.policy.PolicyOptions.toOptions(policy);
    }
}
