package io.capstan.checker.streaming;

import io.capstan.checker.history.Value;

/// A violated guarantee, reported at the operation that shows it.
///
/// @param guarantee the guarantee, such as `read your writes`
/// @param key the key of the operation
/// @param expectedVersion the version that the operation should have found, or a newer one;
///   [StreamingSessionChecker#NO_VERSION] if the guarantee concerns no version
/// @param explanation the explanation, in one sentence
public record GuaranteeViolation(
        String guarantee, Value key, long expectedVersion, String explanation) {
    /// The same violation under another name of the guarantee.
    public GuaranteeViolation withGuarantee(String name) {
        return new GuaranteeViolation(name, key, expectedVersion, explanation);
    }

    @Override
    public String toString() {
        return "key " + key + ": " + explanation + " That breaks " + guarantee + ".";
    }
}
