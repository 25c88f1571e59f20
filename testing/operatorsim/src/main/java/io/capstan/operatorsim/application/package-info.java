/// The kinds of table, each used through its own protocol.
@NullMarked
package io.capstan.operatorsim.application;

import org.jspecify.annotations.NullMarked;
