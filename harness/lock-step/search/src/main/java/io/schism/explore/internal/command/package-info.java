/** The commands {@code explore} and {@code replay}. */
@NullMarked
package io.schism.explore.internal.command;

import org.jspecify.annotations.NullMarked;
