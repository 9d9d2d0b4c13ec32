/** Tests for your own state machine on SOFAJRaft. Start at {@link SofaJraft}. */
@NullMarked
package io.schism.sofajraft;

import org.jspecify.annotations.NullMarked;
