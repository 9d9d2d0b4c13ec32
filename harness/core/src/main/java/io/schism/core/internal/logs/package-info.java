/** Finds uncaught exceptions in the logs of nodes. */
@NullMarked
package io.schism.core.internal.logs;

import org.jspecify.annotations.NullMarked;
