/** What a system provides so that lock-step can call the API that its servers describe. */
@NullMarked
package io.schism.lockstep.spi.api;

import org.jspecify.annotations.NullMarked;
