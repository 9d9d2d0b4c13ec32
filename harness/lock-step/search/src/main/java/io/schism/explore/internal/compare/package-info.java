/** Gathers the evidence on whether a failure is old or new, by playing episodes on a reference build. */
@NullMarked
package io.schism.explore.internal.compare;

import org.jspecify.annotations.NullMarked;
