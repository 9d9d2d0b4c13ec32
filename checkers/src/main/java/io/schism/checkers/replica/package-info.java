/** What a replica reports about its own state. */
@NullMarked
package io.schism.checkers.replica;

import org.jspecify.annotations.NullMarked;
