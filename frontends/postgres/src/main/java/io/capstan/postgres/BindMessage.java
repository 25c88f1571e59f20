package io.capstan.postgres;

/// The fields of a Bind, which makes a portal of a statement, and the size of its body.
record BindMessage(
        String portal,
        String statement,
        Arguments arguments,
        FormatCodes resultFormats,
        int sizeBytes) {
    static BindMessage read(MessageBody body) {
        var bind =
                new BindMessage(
                        body.text(),
                        body.text(),
                        Arguments.read(body),
                        FormatCodes.read(body),
                        body.length());
        body.expectEnd();
        return bind;
    }
}
