/// The operations of DynamoDB's API and of its streams: what each checks, does and answers.
@NullMarked
package io.capstan.dynamo.api;

import org.jspecify.annotations.NullMarked;
