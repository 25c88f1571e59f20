package io.capstan.postgres;

import io.capstan.core.Bytes;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The values of a Bind or FunctionCall, as the client has encoded them.
record Arguments(FormatCodes formats, List<@Nullable Bytes> values) {
    static Arguments read(MessageBody body) {
        FormatCodes formats = FormatCodes.read(body);
        int count = body.u16();
        formats.checkCount(count, "parameters");
        List<@Nullable Bytes> values = new ArrayList<>(Math.min(count, body.length()));
        for (int i = 0; i < count; i++) values.add(body.value());
        return new Arguments(formats, values);
    }
}
