package io.capstan.core.policy;

import java.util.Optional;

/// A table option that a protocol declares. The command line derives a flag from it.
///
/// - `label`: stands for the value in the help, such as `N`.
/// - `help`: whole sentences; a default is written as `(default: VALUE)`.
/// - `whyFixed`: why `table alter` cannot change it, and what to do instead; empty if it can.
public record ProtocolOption(String name, String label, String help, Optional<String> whyFixed) {
    public ProtocolOption(String name, String label, String help) {
        this(name, label, help, Optional.empty());
    }

    /// The same option, which keeps the value that the table was created with.
    public ProtocolOption fixed(String why) {
        return fixed(why, AlterRules.EXPORT);
    }

    ProtocolOption fixed(String why, String howToCopy) {
        return new ProtocolOption(
                name, label, help, Optional.of(AlterRules.withAdvice(why, howToCopy)));
    }
}
