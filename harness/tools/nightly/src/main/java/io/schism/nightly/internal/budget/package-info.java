/** Keeps a campaign within its time and its disk space. */
@NullMarked
package io.schism.nightly.internal.budget;

import org.jspecify.annotations.NullMarked;
