/** Runs that last while the user's own code does, and inject faults at its request. */
@NullMarked
package io.schism.core.internal.request;

import org.jspecify.annotations.NullMarked;
