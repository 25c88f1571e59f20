/// Gives terms and selectors their types, and computes their values: literals, bind markers,
/// functions, arithmetic, aggregates and JSON.
@NullMarked
package io.capstan.cql.term;

import org.jspecify.annotations.NullMarked;
