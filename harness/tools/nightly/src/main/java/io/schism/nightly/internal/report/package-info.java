/** The directory of a campaign, its gate, and its reports. */
@NullMarked
package io.schism.nightly.internal.report;

import org.jspecify.annotations.NullMarked;
