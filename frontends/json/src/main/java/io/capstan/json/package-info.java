/// Reads and writes JSON with Jackson. `JsonText` converts between text and the tree `Json`;
/// `JsonOutput` prints plain Java values.
@NullMarked
package io.capstan.json;

import org.jspecify.annotations.NullMarked;
