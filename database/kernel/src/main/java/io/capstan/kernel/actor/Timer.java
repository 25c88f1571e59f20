package io.capstan.kernel.actor;

/// A named timer of one actor. At most one timer of each name is pending.
public record Timer(String name) {
    /// Fires once, as the first input of a new actor. An actor can set timers only during a step,
    /// so it needs a first step.
    public static final Timer START = new Timer("open");

    /// Fires at the replica of a new shard whose node led the shard from which it was split. The
    /// replica should try to lead at once.
    public static final Timer CAMPAIGN = new Timer("campaign");

    /// The host wants to know soon how far the members have come: the replica should exchange its
    /// progress with them now.
    public static final Timer EXCHANGE = new Timer("exchange");

    /// A leader should not let its shard fall idle, so that its followers' closed times stay
    /// recent.
    public static final Timer STAY_AWAKE = new Timer("stay-awake");

    @Override
    public String toString() {
        return name;
    }
}
