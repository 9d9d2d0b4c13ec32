package io.schism.etcd.internal.security;

import java.time.Duration;

/**
 * For how long a member accepts a token.
 *
 * @param sliding whether every use restarts the TTL, as for a simple token, but not for a JWT
 */
record TokenLifetime(Duration ttl, boolean sliding) {

    /** Returns for how long a token is certainly accepted. A JWT states its end in whole seconds, rounded down. */
    Duration certain() {
        return sliding ? ttl : ttl.minusSeconds(1);
    }

    /** Returns for how long new calls use a token. */
    Duration turn() {
        return certain().multipliedBy(2).dividedBy(3);
    }

    /** Returns when a token is certainly rejected. A member looks for expired simple tokens every second. */
    Duration gone() {
        return ttl.plusMillis(1_500);
    }

    /** Returns the age at which the token of an idle stream has expired. */
    Duration streamAge() {
        return sliding ? turn().plus(gone()) : gone();
    }
}
