/** Makes the runs of a campaign on this machine. {@link Campaign} tells the whole campaign in call order. */
@NullMarked
package io.schism.nightly.internal.execute;

import org.jspecify.annotations.NullMarked;
