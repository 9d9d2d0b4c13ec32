/** Configures and starts the process of a controller. */
@NullMarked
package io.schism.kraft.internal.node;

import org.jspecify.annotations.NullMarked;
