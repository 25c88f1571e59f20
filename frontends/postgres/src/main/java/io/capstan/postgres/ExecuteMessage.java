package io.capstan.postgres;

/// The fields of an Execute. It asks for all rows unless `maxRows` is positive.
record ExecuteMessage(String portal, int maxRows) {
    static ExecuteMessage read(MessageBody body) {
        var execute = new ExecuteMessage(body.text(), body.i32());
        body.expectEnd();
        return execute;
    }
}
