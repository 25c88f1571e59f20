package io.capstan.postgres;

import java.util.ArrayList;
import java.util.List;

/// The fields of a Parse: the statement's name, its text, and the types of its first parameters.
record ParseMessage(String name, String text, List<Integer> oids) {
    static ParseMessage read(MessageBody body) {
        String name = body.text();
        String text = body.text();
        List<Integer> oids = new ArrayList<>();
        for (int left = body.u16(); left > 0; left--) oids.add(body.i32());
        body.expectEnd();
        return new ParseMessage(name, text, oids);
    }
}
