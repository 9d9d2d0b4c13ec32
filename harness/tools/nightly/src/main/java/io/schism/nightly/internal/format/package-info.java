/** The versioned records of the files that a campaign stores. */
@NullMarked
package io.schism.nightly.internal.format;

import org.jspecify.annotations.NullMarked;
