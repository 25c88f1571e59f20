package io.capstan.server.config;

/// The text that a person wrote for a key, not validated yet.
public record RawValue(String key, String value, ConfigSource source) {}
