/// Parses and prints JSON with Jackson. The results depend on the input alone, so pure code may
/// call it.
@NullMarked
package io.capstan.serving.json.library;

import org.jspecify.annotations.NullMarked;
