package io.capstan.cli.kv;

import io.capstan.core.Bytes;
import java.util.Base64;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/// The version context of a row, as printed by `kv get`: base64url without padding. It says which
/// values a write replaces.
final class ContextOption {
    @Spec(Spec.Target.MIXEE)
    private CommandSpec mixee = CommandSpec.create();

    private Bytes context = Bytes.EMPTY;

    @Option(
            names = "--context",
            paramLabel = "TEXT",
            description =
                    "For tables with conflict=siblings or crdt: replace exactly the values that `kv get`"
                            + " printed with this context (default: none).")
    void context(String text) {
        try {
            context = Bytes.wrap(Base64.getUrlDecoder().decode(text.strip()));
        } catch (IllegalArgumentException e) {
            throw new ParameterException(
                    mixee.commandLine(), "--context takes the context that `kv get` printed");
        }
    }

    Bytes bytes() {
        return context;
    }

    static String text(Bytes context) {
        return Base64.getUrlEncoder().withoutPadding().encodeToString(context.toArray());
    }
}
