package io.capstan.kafka.group;

import java.util.Optional;

/// How a request names a member. A static member has an `instance`, which outlives its process.
public record MemberName(String id, Optional<String> instance) {}
