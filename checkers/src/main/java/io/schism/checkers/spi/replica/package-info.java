/** What replicas report about their own state, and the checks that compare it. */
@NullMarked
package io.schism.checkers.spi.replica;

import org.jspecify.annotations.NullMarked;
