/** The event stream of a run. Implement {@link RunExtension} to add a source or a subscriber. */
@NullMarked
package io.schism.api.spi.event;

import org.jspecify.annotations.NullMarked;
