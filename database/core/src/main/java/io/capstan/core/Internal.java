package io.capstan.core;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/// Marks a method or nested type of the public API's types that is public only for other modules of
/// Capstan. It can change at any time, and may use types that `docs/use/client.md` does not list.
///
/// What a release offered cannot be withdrawn this way: `ReleasedApiTest` ignores the mark.
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.METHOD, ElementType.TYPE})
public @interface Internal {}
