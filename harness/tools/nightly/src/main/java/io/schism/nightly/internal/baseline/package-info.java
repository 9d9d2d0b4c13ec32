/** Reads and edits the user's baseline, and lists the known bugs of all systems. */
@NullMarked
package io.schism.nightly.internal.baseline;

import org.jspecify.annotations.NullMarked;
