/// JSON values as a tree. [io.capstan.serving.json.library.JsonText] parses and prints them.
@NullMarked
package io.capstan.serving.json;

import org.jspecify.annotations.NullMarked;
