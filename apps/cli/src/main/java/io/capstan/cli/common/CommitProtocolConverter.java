package io.capstan.cli.common;

import io.capstan.core.transaction.CommitProtocol;
import picocli.CommandLine;

/// Reads the value of `--commit`.
public final class CommitProtocolConverter implements CommandLine.ITypeConverter<CommitProtocol> {
    @Override
    public CommitProtocol convert(String text) {
        return CommitProtocol.named(text)
                .orElseThrow(() ->
                        new CommandLine.TypeConversionException(
                                "use 2pc or 3pc, not '" + text + "'"));
    }
}
