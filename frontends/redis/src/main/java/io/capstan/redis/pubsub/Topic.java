package io.capstan.redis.pubsub;

import io.capstan.core.Bytes;

/// A channel or a pattern.
public record Topic(boolean isPattern, Bytes name) {}
