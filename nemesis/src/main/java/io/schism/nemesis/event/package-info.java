/** The steps in the life of a fault, as the nemesis reports them. */
@NullMarked
package io.schism.nemesis.event;

import org.jspecify.annotations.NullMarked;
