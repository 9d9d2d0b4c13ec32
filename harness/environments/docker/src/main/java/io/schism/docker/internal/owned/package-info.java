/** Marks what Schism creates on a container engine, and removes nothing else. */
@NullMarked
package io.schism.docker.internal.owned;

import org.jspecify.annotations.NullMarked;
