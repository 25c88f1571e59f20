package io.capstan.server.security;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/// Whom failed logins block, and for how long.
class LoginThrottleTest {
    private static final Caller ANN = new Caller("ann", "sql", "here");

    private final LoginThrottle throttle = new LoginThrottle();

    @Test
    void failuresBlockOneUserAtOneAddressForOneWindow() {
        for (int i = 0; i < LoginThrottle.MAX_PER_USER_AND_ADDRESS; i++) throttle.failed(ANN, 0);
        assertThat(throttle.blocks(new Caller("ann", "admin", "here"), 1)).isTrue();
        assertThat(throttle.blocks(new Caller("ann", "sql", "elsewhere"), 1)).isFalse();
        assertThat(throttle.blocks(new Caller("bob", "sql", "here"), 1)).isFalse();
        assertThat(throttle.blocks(ANN, LoginThrottle.WINDOW.toNanos())).isFalse();
    }

    @Test
    void failuresWithManyNamesBlockTheAddress() {
        for (int i = 0; i < LoginThrottle.MAX_PER_ADDRESS; i++)
            throttle.failed(new Caller("user" + i, "sql", "here"), 0);
        assertThat(throttle.blocks(ANN, 1)).isTrue();
    }
}
