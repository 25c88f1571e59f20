package io.capstan.sql.syntax;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// One `name [=] value` of WITH (...), COPY, EXPLAIN, VACUUM or CREATE DATABASE.
///
/// @param value the word, number or string without quotes, or `*`; null if there is none
/// @param columns the list of an option such as `force_quote (a, b)`
public record Option(String name, @Nullable String value, List<String> columns, int position) {}
