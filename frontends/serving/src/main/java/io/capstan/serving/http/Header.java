package io.capstan.serving.http;

/// A field of a request or response. Its name is in lower case.
public record Header(String name, String value) {}
