/** Sends requests to one controller, without retries. */
@NullMarked
package io.schism.kraft.internal.client;

import org.jspecify.annotations.NullMarked;
