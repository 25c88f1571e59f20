package io.capstan.operatorsim.cluster;

import java.util.function.Supplier;

/// A request has not succeeded, but may have had its effect. Trying again may help.
public final class Failure extends RuntimeException {
    public Failure(String why) {
        super(why, null, false, false);
    }

    public static void unless(boolean holds, Supplier<String> why) {
        if (!holds) throw new Failure(why.get());
    }

    public String why() {
        return String.valueOf(getMessage());
    }
}
