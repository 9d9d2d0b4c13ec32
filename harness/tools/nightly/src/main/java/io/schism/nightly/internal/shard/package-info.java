/** Keeps local copies of the shards that run on other machines, and merges them into one campaign. */
@NullMarked
package io.schism.nightly.internal.shard;

import org.jspecify.annotations.NullMarked;
