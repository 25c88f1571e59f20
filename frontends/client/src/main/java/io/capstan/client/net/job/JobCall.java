package io.capstan.client.net.job;

import io.capstan.client.saga.wire.CodecParts;
import io.capstan.core.Bytes;
import io.capstan.core.wire.Codec;
import java.util.Locale;

/// What a client asks of a node about standing jobs. It names no user; the node takes the one that
/// has logged in. `id` tells a repeated `CREATE` from another.
public record JobCall(
        Action action, String kind, String name, long id, Bytes definition, Bytes secret) {

    /// Their names are sent.
    public enum Action {
        CREATE,
        ALTER,
        PAUSE,
        RESUME,
        DROP,
        TAKE_OVER,
        LIST,
        ASK
    }

    public static final Codec<JobCall> CODEC =
            CodecParts.of(
                    (call, out) ->
                            out.text(call.action.name())
                                    .text(call.kind)
                                    .text(call.name)
                                    .i64(call.id)
                                    .bytes(call.definition)
                                    .bytes(call.secret),
                    in ->
                            new JobCall(
                                    Action.valueOf(in.text()),
                                    in.text(),
                                    in.text(),
                                    in.i64(),
                                    in.bytes(),
                                    in.bytes()));

    @Override
    public String toString() {
        return action.name().toLowerCase(Locale.ROOT) + " " + kind + " " + name;
    }
}
