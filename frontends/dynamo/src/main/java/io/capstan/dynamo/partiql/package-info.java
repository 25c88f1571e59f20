/// DynamoDB's part of PartiQL: its parser, and the keys that a statement's condition selects.
@NullMarked
package io.capstan.dynamo.partiql;

import org.jspecify.annotations.NullMarked;
