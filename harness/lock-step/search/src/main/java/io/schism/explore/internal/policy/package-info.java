/** Chooses the steps of an episode: at random, by a scenario, or as a program for the API of a server. */
@NullMarked
package io.schism.explore.internal.policy;

import org.jspecify.annotations.NullMarked;
