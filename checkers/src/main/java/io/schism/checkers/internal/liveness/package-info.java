/** Classifies requests by whether they made progress. */
@NullMarked
package io.schism.checkers.internal.liveness;

import org.jspecify.annotations.NullMarked;
