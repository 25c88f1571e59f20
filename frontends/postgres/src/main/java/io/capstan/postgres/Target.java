package io.capstan.postgres;

/// The portal or statement that a Describe or Close names.
record Target(boolean isPortal, String name) {
    static Target read(MessageBody body) {
        int kind = body.u8();
        if (kind != 'P' && kind != 'S')
            throw MessageBody.violation("invalid message subtype " + kind);
        String name = body.text();
        body.expectEnd();
        return new Target(kind == 'P', name);
    }
}
