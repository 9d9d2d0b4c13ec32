/** The Raft lab. Its cases only steer a cluster into a situation; the checkers decide whether a node fails. */
@NullMarked
package io.schism.maelstromcli.internal.lab;

import org.jspecify.annotations.NullMarked;
