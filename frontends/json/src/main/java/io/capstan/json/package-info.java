/// JSON values as a tree. [io.capstan.json.JsonText] parses and prints them.
@NullMarked
package io.capstan.json;

import org.jspecify.annotations.NullMarked;
